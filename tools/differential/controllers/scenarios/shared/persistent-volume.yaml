the smallest volume is bound and released:
  - create PersistentVolume/$ns-small: &classed {spec: {storageClassName: $ns}}
    create PersistentVolume/$ns-large: {spec: {storageClassName: $ns, capacity: {storage: 5Gi}}}
  - create PersistentVolumeClaim/a: *classed
  - delete PersistentVolumeClaim/a: {}
  - patch PersistentVolume/$ns-small: {spec: {claimRef: null}}
pending claims say why:
  - create StorageClass/$ns-now: {}
    create StorageClass/$ns-later: {volumeBindingMode: WaitForFirstConsumer}
    create PersistentVolume/$ns: *classed
  - create PersistentVolumeClaim/classless: {}
    create PersistentVolumeClaim/missing: {spec: {storageClassName: missing}}
    create PersistentVolumeClaim/external: {spec: {storageClassName: $ns-now}}
    create PersistentVolumeClaim/waiting: {spec: {storageClassName: $ns-later}}
    create PersistentVolumeClaim/mismatch: {spec: {storageClassName: $ns, volumeName: $ns, accessModes: [ReadWriteMany]}}
a volume and a claim in use are protected:
  - create PersistentVolume/$ns: *classed
  - create PersistentVolumeClaim/a: {spec: {storageClassName: $ns, volumeName: $ns}}
    until: bind-completed
  - create Pod/a: {spec: {volumes: &volumes [{name: data, persistentVolumeClaim: {claimName: a}}]}}
  - {delete PersistentVolumeClaim/a: {}, delete PersistentVolume/$ns: {}}
  - delete Pod/a: {}
a claim loses its volume:
  - create PersistentVolume/$ns: {spec: {storageClassName: $ns, claimRef: {namespace: $ns, name: a}}}
  - create PersistentVolumeClaim/a: *classed
  - {delete PersistentVolume/$ns: {}, patch PersistentVolume/$ns: {metadata: {finalizers: null}}}
an ephemeral volume gets a claim:
  - create Pod/a: {spec: {nodeName: worker, volumes: [{name: data, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]}}
  - delete Pod/a: {}
a CSI volume is attached:
  - {nodes: {a: {annotations: {volumes.kubernetes.io/controller-managed-attach-detach: 'true'}}}, create PersistentVolume/$ns: *classed}
  - create PersistentVolumeClaim/a: *classed
  - create Pod/a: {spec: {nodeName: $ns-a, volumes: *volumes}}
  - {patch VolumeAttachment: {status: {attached: true}}, until: SuccessfulAttachVolume}
