apiVersion: v1
resource: persistentvolumes
base:
  metadata: { name: disk }
  spec: { accessModes: [ReadWriteOnce], capacity: { storage: 1Gi }, hostPath: { path: /disk } }
cases:
  - name: a directory of the host is fine
    patch: {}
    errors: []
  - name: what there is of it
    patch: { spec: { accessModes: [ReadWriteOncePod, ReadWriteMany, Write], capacity: { cpu: '0' } } }
    errors:
      - 'spec.accessModes: Unsupported value: "Write": supported values: "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"'
      - 'spec.accessModes: Forbidden: may not use ReadWriteOncePod with other access modes'
      - 'spec.capacity: Unsupported value: {"cpu":"0","storage":"1Gi"}: supported values: "storage"'
      - 'spec.capacity[cpu]: Invalid value: "0": must be greater than zero'
  - name: one source
    patch: { spec: { hostPath: null } }
    errors: ['spec: Required value: must specify a volume type']
  - name: not two
    patch: { spec: { nfs: { server: a, path: /b } } }
    errors: ['spec.nfs: Forbidden: may not specify more than 1 volume type']
  - name: a local disk is on a certain node
    patch: { spec: { hostPath: null, local: { path: /d } } }
    errors: ['spec.nodeAffinity: Required value: Local volume requires node affinity']
  - name: the host itself is not recycled
    patch: { spec: { hostPath: { path: / }, persistentVolumeReclaimPolicy: Recycle } }
    errors: ["spec.persistentVolumeReclaimPolicy: Forbidden: may not be 'recycle' for a hostPath mount of '/'"]
  - name: drivers
    patch: { spec: { hostPath: null, csi: { driver: d.io, nodePublishSecretRef: { name: s } } } }
    errors:
      - 'spec.csi.volumeHandle: Required value'
      - 'spec.csi.nodePublishSecretRef.namespace: Required value'
