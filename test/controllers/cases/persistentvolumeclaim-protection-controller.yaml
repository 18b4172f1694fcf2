puts back a finalizer that was taken off:
  - create PersistentVolumeClaim/a:
  - patch PersistentVolumeClaim/a: {metadata: {finalizers: null}}
  - expect PersistentVolumeClaim/a: {metadata: {finalizers: [kubernetes.io/pvc-protection]}}
keeps a claim until its pod is gone, also one that has ended:
  - create PersistentVolumeClaim/a:
  - create Pod/a: {spec: {nodeName: n1, volumes: &volumes [{name: data, persistentVolumeClaim: {claimName: a}}]}}
  - delete PersistentVolumeClaim/a:
  - exit Pod: 0
  - expect PersistentVolumeClaim: 1
  - delete Pod:
  - expect PersistentVolumeClaim: 0
does not keep it for a pod without a node:
  - create PersistentVolumeClaim/a:
  - create Pod/a: {spec: {volumes: *volumes}}
  - delete PersistentVolumeClaim/a:
  - expect PersistentVolumeClaim: 0
lets the claim of an ephemeral volume go with a pod that is shut down, which may be waiting for it:
  - create Pod/a: &ephemeral
      metadata: {finalizers: [example.com/wait]}
      spec:
        nodeName: n1
        volumes: [{name: data, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]
  - create PersistentVolumeClaim/a-data: {owner: Pod/a}
  - delete PersistentVolumeClaim:
  - expect PersistentVolumeClaim: 1
  - delete Pod: {gracePeriodSeconds: 0}
  - expect PersistentVolumeClaim: 0
does not keep a claim that only has the name of an ephemeral volume:
  - create Pod/a: *ephemeral
  - create PersistentVolumeClaim/a-data:
  - delete PersistentVolumeClaim:
  - expect PersistentVolumeClaim: 0
