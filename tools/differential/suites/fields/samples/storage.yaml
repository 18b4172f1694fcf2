apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: orders}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 4Gi}, limits: {storage: 8Gi}}
  selector: {matchLabels: {tier: fast}}
  storageClassName: fast
  volumeAttributesClassName: gold
  volumeMode: Filesystem
  volumeName: orders
status:
  phase: Bound
  accessModes: [ReadWriteOnce]
  capacity: {storage: 4Gi}
  allocatedResources: {storage: 4Gi}
  allocatedResourceStatuses: {storage: NodeResizePending}
  currentVolumeAttributesClassName: silver
  modifyVolumeStatus: {targetVolumeAttributesClassName: gold, status: InProgress}
  conditions: [{type: Resizing, status: "True", lastTransitionTime: "2020-03-01T10:00:00Z"}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: restored}
spec:
  accessModes: [ReadWriteOncePod]
  resources: {requests: {storage: 1Gi}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: nightly}
  dataSourceRef: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: nightly}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: zonal}
provisioner: disks.example.org
parameters: {tier: ssd}
reclaimPolicy: Retain
mountOptions: [noatime]
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
allowedTopologies:
  - matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [north, south]}]
cases:
  - {path: allowedTopologies.0.matchLabelExpressions.0.values, value: []}
  - {path: allowedTopologies.0.matchLabelExpressions.0.key, value: failure-domain.beta.kubernetes.io/zone}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: platinum}
driverName: disks.example.org
parameters: {iops: "9000"}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: tapes.example.org}
spec:
  attachRequired: false
  podInfoOnMount: true
  storageCapacity: true
  requiresRepublish: true
  seLinuxMount: true
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent, Ephemeral]
  tokenRequests: [{audience: tapes, expirationSeconds: 3600}]
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: rack-7}
spec:
  drivers:
    - {name: disks.example.org, nodeID: i-0042, topologyKeys: [example.org/rack], allocatable: {count: 16}}
cases:
  - {path: spec.drivers.0.allocatable.count, value: 8}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: north}
storageClassName: zonal
capacity: 2Ti
maximumVolumeSize: 500Gi
nodeTopology: {matchExpressions: [{key: example.org/rack, operator: In, values: [r7]}]}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: orders}
spec: {attacher: disks.example.org, nodeName: rack-7, source: {persistentVolumeName: orders}}
status:
  attached: true
  attachmentMetadata: {device: /dev/sdf}
  attachError: {message: busy, time: "2020-03-01T10:00:00Z"}
  detachError: {message: in use, time: "2020-03-01T11:00:00Z"}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: migrated}
spec:
  attacher: disks.example.org
  nodeName: rack-7
  source:
    inlineVolumeSpec: {accessModes: [ReadWriteOnce], csi: {driver: disks.example.org, volumeHandle: vol-9}}
