apiVersion: v1
kind: PersistentVolume
metadata: {name: csi}
spec:
  capacity: {storage: 4Gi}
  accessModes: [ReadWriteOnce, ReadOnlyMany]
  persistentVolumeReclaimPolicy: Delete
  storageClassName: fast
  volumeAttributesClassName: gold
  volumeMode: Block
  mountOptions: [noatime]
  claimRef: {kind: PersistentVolumeClaim, namespace: shop, name: orders}
  csi:
    driver: disks.example.org
    volumeHandle: vol-1
    fsType: xfs
    volumeAttributes: {tier: ssd}
    controllerPublishSecretRef: {namespace: disks, name: attach}
    controllerExpandSecretRef: {namespace: disks, name: grow}
    nodeStageSecretRef: {namespace: disks, name: stage}
    nodePublishSecretRef: {namespace: disks, name: mount}
    nodeExpandSecretRef: {namespace: disks, name: grow}
status: {phase: Bound, reason: Matched, message: in use, lastPhaseTransitionTime: "2020-03-01T10:00:00Z"}
cases:
  - {path: metadata.annotations, value: {volume.beta.kubernetes.io/mount-options: ro}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOncePod]
  local: {path: /mnt/ssd1, fsType: ext4}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [rack-7]}]}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: host-path}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  hostPath: {path: /srv/media, type: DirectoryOrCreate}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: nfs}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  nfs: {server: files.example.org, path: /exports/media, readOnly: true}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: iscsi}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  iscsi:
    targetPortal: 192.0.2.40:3260
    iqn: iqn.2020-03.org.example:media
    initiatorName: iqn.2020-03.org.example:rack
    lun: 2
    chapAuthSession: true
    secretRef: {namespace: disks, name: chap}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: fibre-channel}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  fc: {targetWWNs: [5005076801401b3f], lun: 1}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: rbd}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  rbd: {monitors: ["192.0.2.41:6789"], image: media}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: azure-file}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  azureFile: {secretName: account, secretNamespace: disks, shareName: media}
