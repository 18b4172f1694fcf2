leaves growing to the CSI driver:
  - create StorageClass/growing: {allowVolumeExpansion: true}
  - create PersistentVolumeClaim/a: &bound {spec: {storageClassName: growing, volumeName: disk}, status: {phase: Bound, capacity: {storage: 1Gi}}}
  - create PersistentVolume/disk: {spec: {claimRef: &claim {namespace: $ns, name: a, uid: $uid(PersistentVolumeClaim/a)}}}
  - patch PersistentVolumeClaim/a: &more {spec: {resources: {requests: {storage: 2Gi}}}}
  - events PersistentVolumeClaim/a: [Normal ExternalExpanding waiting for an external controller to expand this PVC]
names the driver that has taken over an old kind of volume:
  - create StorageClass/growing: {allowVolumeExpansion: true}
  - create PersistentVolumeClaim/a: *bound
  - create PersistentVolume/disk: {spec: {claimRef: *claim, csi: null, awsElasticBlockStore: {volumeID: vol-1}}}
  - expect Event: 0
  - patch PersistentVolumeClaim/a: *more
  - expect PersistentVolumeClaim/a: {metadata: {annotations: {volume.kubernetes.io/storage-resizer: ebs.csi.aws.com}}}
does nothing for the volume of another claim:
  - create StorageClass/growing: {allowVolumeExpansion: true}
  - create PersistentVolumeClaim/a: *bound
  - create PersistentVolume/disk: {spec: {claimRef: {namespace: $ns, name: a, uid: earlier}}}
  - patch PersistentVolumeClaim/a: *more
  - expect Event: 0
