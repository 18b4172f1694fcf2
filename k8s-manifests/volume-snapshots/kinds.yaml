# The kinds of volume snapshots, for a cluster that does not have those of the CSI snapshotter.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshotclasses.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: unapproved, a short definition of the standard kind
spec:
  group: snapshot.storage.k8s.io
  names: { kind: VolumeSnapshotClass, plural: volumesnapshotclasses, shortNames: [vsclass] }
  scope: Cluster
  versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns:
        - { name: Driver, type: string, jsonPath: .driver }
        - { name: DeletionPolicy, type: string, jsonPath: .deletionPolicy }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          required: [driver, deletionPolicy]
          properties:
            driver: { type: string }
            deletionPolicy: { type: string, enum: [Delete, Retain] }
            parameters: { type: object, additionalProperties: { type: string } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshotcontents.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: unapproved, a short definition of the standard kind
spec:
  group: snapshot.storage.k8s.io
  names: { kind: VolumeSnapshotContent, plural: volumesnapshotcontents, shortNames: [vsc] }
  scope: Cluster
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse }
        - { name: DeletionPolicy, type: string, jsonPath: .spec.deletionPolicy }
        - { name: VolumeSnapshot, type: string, jsonPath: .spec.volumeSnapshotRef.name }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [driver, deletionPolicy, source, volumeSnapshotRef]
              properties:
                driver: { type: string }
                deletionPolicy: { type: string, enum: [Delete, Retain] }
                source:
                  type: object
                  minProperties: 1
                  maxProperties: 1
                  properties:
                    volumeHandle: { type: string }
                    snapshotHandle: { type: string }
                volumeSnapshotClassName: { type: string }
                sourceVolumeMode: { type: string }
                volumeSnapshotRef:
                  type: object
                  required: [namespace, name]
                  additionalProperties: { type: string }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshots.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: unapproved, a short definition of the standard kind
spec:
  group: snapshot.storage.k8s.io
  names: { kind: VolumeSnapshot, plural: volumesnapshots, shortNames: [vs] }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse }
        - { name: SourcePVC, type: string, jsonPath: .spec.source.persistentVolumeClaimName }
        - { name: RestoreSize, type: string, jsonPath: .status.restoreSize }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [source]
              properties:
                source:
                  type: object
                  minProperties: 1
                  maxProperties: 1
                  properties:
                    persistentVolumeClaimName: { type: string }
                    volumeSnapshotContentName: { type: string }
                volumeSnapshotClassName: { type: string }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
