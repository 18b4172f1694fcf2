counts what was there before:
  - create Pod/a: &asking {spec: {containers: [{name: main, image: a, resources: {requests: {cpu: 250m}}}]}}
  - create Service/a: {spec: {type: NodePort}}
  - create PersistentVolumeClaim/a:
  - create ReplicaSet/a:
  - wait: 1s
  - create ResourceQuota/a: {spec: {hard: {cpu: '1', services.nodeports: '2', requests.storage: 5Gi, count/replicasets.apps: '2'}}}
  - expect ResourceQuota/a: {status: {used: {cpu: 250m, services.nodeports: '1', requests.storage: 1Gi, count/replicasets.apps: '1'}}}
takes back what an ended pod had, and its count when it is gone:
  - create Pod/a:
  - create ResourceQuota/a: {spec: {hard: {pods: '5', count/pods: '5'}}}
  - exit Pod: 0
  - expect ResourceQuota/a: {status: {used: {pods: '0', count/pods: '1'}}}
  - delete Pod:
  - expect ResourceQuota/a: {status: {used: {count/pods: '0'}}}
counts only the pods of its scope:
  - create Pod/a: *asking
  - create Pod/b:
  - wait: 1s
  - create ResourceQuota/a: {spec: {hard: {pods: '5'}, scopes: [BestEffort]}}
  - expect ResourceQuota/a: {status: {used: {pods: '1'}}}
follows a change of its limits:
  - create ResourceQuota/a: {spec: {hard: {pods: '5'}}}
  - patch ResourceQuota/a: {spec: {hard: {pods: null, secrets: '2'}}}
  - expect ResourceQuota/a: {status: {hard: {pods: null, secrets: '2'}, used: {pods: null, secrets: '0'}}}
