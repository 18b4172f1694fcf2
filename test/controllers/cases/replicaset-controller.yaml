replaces a pod that is on its way out, and counts it apart:
  - create ReplicaSet/a: {spec: {template: {spec: {nodeName: n1}}}}
  - delete Pod:
  - expect ReplicaSet/a: {status: {replicas: 1, terminatingReplicas: 1}}
counts a pod as available after minReadySeconds:
  - create ReplicaSet/a: {spec: {minReadySeconds: 4}}
  - run Pod:
  - expect ReplicaSet/a: {status: {readyReplicas: 1, availableReplicas: null}}
  - wait: 5s
  - expect ReplicaSet/a: {status: {availableReplicas: 1}}
leaves the pods of another owner alone:
  - create ConfigMap/other:
  - create Pod/taken: {owner: ConfigMap/other}
  - create ReplicaSet/a:
  - expect Pod: 2
says that a quota has stopped it halfway:
  - create ResourceQuota/few: {spec: {hard: {pods: '1'}}, status: {hard: {pods: '1'}, used: {pods: '0'}}}
  - wait: 1s
  - create ReplicaSet/a: {spec: {replicas: 3}}
  - expect ReplicaSet/a: {status: {replicas: 1, conditions: [{type: ReplicaFailure, reason: FailedCreate, message: /exceeded quota/}]}}
