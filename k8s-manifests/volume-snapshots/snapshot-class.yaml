apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: orrery-local
  annotations:
    snapshot.storage.kubernetes.io/is-default-class: 'true'
driver: local.orrery.dev
deletionPolicy: Delete
