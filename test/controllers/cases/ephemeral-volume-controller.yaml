makes a claim from the template, owned by the pod:
  - create Pod/a: &pod
      spec:
        nodeName: n1
        volumes:
          - name: data
            ephemeral: {volumeClaimTemplate: {metadata: {labels: {use: scratch}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}}}
  - expect PersistentVolumeClaim/a-data: {metadata: {labels: {use: scratch}, ownerReferences: [{uid: $uid(Pod/a), controller: true}]}}
makes a lost claim again:
  - create Pod/a: *pod
  - patch PersistentVolumeClaim: {metadata: {finalizers: null}}
  - delete PersistentVolumeClaim:
  - expect PersistentVolumeClaim: [{metadata: {deletionTimestamp: null}}]
makes none for a pod that is being deleted:
  - create Pod/a: *pod
  - delete Pod:
  - patch PersistentVolumeClaim: {metadata: {finalizers: null}}
  - delete PersistentVolumeClaim:
  - expect PersistentVolumeClaim: 0
does not take a claim that somebody else has made:
  - create PersistentVolumeClaim/a-data:
  - wait: 1s
  - create Pod/a: *pod
  - events Pod/a: ['Warning FailedBinding ephemeral volume data: PVC $ns/a-data was not created for pod $ns/a \(pod is not owner\)']
