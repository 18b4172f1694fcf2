apiVersion: storage.k8s.io/v1
resource: storageclasses
base:
  metadata: { name: fast }
  provisioner: csi.example.com
cases:
  - name: it may allow more
    patch: { allowVolumeExpansion: true }
    errors: []
  - name: it stays what it is
    patch: { provisioner: other.com, reclaimPolicy: Retain, parameters: { a: b }, volumeBindingMode: WaitForFirstConsumer }
    errors:
      - 'parameters: Invalid value: {"a":"b"}: field is immutable'
      - 'provisioner: Invalid value: "other.com": field is immutable'
      - 'reclaimPolicy: Invalid value: "Retain": field is immutable'
      - 'volumeBindingMode: Invalid value: "WaitForFirstConsumer": field is immutable'
