makes pods one by one, each with its identity:
  - create StatefulSet/a: {spec: {replicas: 2, serviceName: web}}
  - expect Pod:
      - metadata: {name: a-0, generateName: a-, labels: {statefulset.kubernetes.io/pod-name: a-0, apps.kubernetes.io/pod-index: '0'}}
        spec: {hostname: a-0, subdomain: web}
  - run Pod/a-0:
  - expect StatefulSet/a: {status: {replicas: 2, readyReplicas: 1, availableReplicas: 1, currentReplicas: 2, updatedReplicas: 2}}
  - events StatefulSet/a: [Normal SuccessfulCreate Create Pod a-1 in StatefulSet a successful]
makes all at once in parallel, from the start ordinal:
  - create StatefulSet/a: {spec: {replicas: 2, podManagementPolicy: Parallel, ordinals: {start: 5}}}
  - expect Pod: [{metadata: {name: a-5}}, {metadata: {name: a-6}}]
waits for minReadySeconds:
  - create StatefulSet/a: {spec: {replicas: 2, minReadySeconds: 5}}
  - run Pod:
  - expect Pod: 1
  - wait: 6s
  - expect Pod: 2
updates from the highest pod down to the partition:
  - create StatefulSet/a: {spec: {replicas: 3, podManagementPolicy: Parallel, updateStrategy: {rollingUpdate: {partition: 1}}}}
  - run Pod:
  - patch StatefulSet/a: &new {spec: {template: {metadata: {labels: {v: new}}}}}
  - expect Pod?v: [{metadata: {name: a-2}}]
  - run Pod/a-2:
  - run Pod/a-1:
  - delete Pod/a-0:
  - expect Pod?v: [{metadata: {name: a-1}}, {metadata: {name: a-2}}]
  - expect StatefulSet/a: {status: {replicas: 3, currentReplicas: 1, updatedReplicas: 2}}
updates maxUnavailable pods at once:
  - create StatefulSet/a: {spec: {replicas: 4, podManagementPolicy: Parallel, updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}}}
  - run Pod:
  - patch StatefulSet/a: *new
  - expect Pod?v: [{metadata: {name: a-2}}, {metadata: {name: a-3}}]
  - run Pod/a-2:
  - expect Pod?v: 3
leaves the update to deletions with OnDelete:
  - create StatefulSet/a: {spec: {updateStrategy: {type: OnDelete}}}
  - run Pod:
  - patch StatefulSet/a: *new
  - expect Pod?v: 0
  - delete Pod:
  - expect Pod?v: 1
makes a failed pod again:
  - create StatefulSet/a:
  - exit Pod: 1
  - expect Pod/a-0: {status: {phase: Pending}}
hands claims to the set, and to a pod that is scaled away:
  - create StatefulSet/a:
      spec:
        persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  - run Pod:
  - expect PersistentVolumeClaim/data-a-0: {metadata: {labels: {app: a}, ownerReferences: [{kind: StatefulSet}]}}
  - patch StatefulSet/a: {spec: {replicas: 0}}
  - expect PersistentVolumeClaim/data-a-0: {metadata: {ownerReferences: [{kind: Pod}]}}
