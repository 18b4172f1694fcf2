counts resources until a pod terminates:
  - create ResourceQuota/a: {spec: {hard: {pods: '5', count/pods: '5', requests.cpu: '1', limits.memory: 1Gi}}}
  - create Pod/a: &sized {spec: {containers: [{name: main, image: hello, resources: {limits: {cpu: 100m, memory: 64Mi}}}]}}
  - script Pod/a: exit:0
holds a ReplicaSet back:
  - create ResourceQuota/a: {spec: {hard: {pods: '1'}}}
  - create ReplicaSet/a: {spec: {replicas: 2}}
counts existing objects by scope:
  - {create Pod/a: *sized, create Pod/b: {}, create Service/a: {}, create PersistentVolumeClaim/a: {}}
  - create ResourceQuota/scoped: {spec: {hard: {pods: '5'}, scopes: [BestEffort]}}
    create ResourceQuota/objects: {spec: {hard: {services: '0', configmaps: '5', requests.storage: 5Gi, count/widgets.example.com: '1'}}}
  - {delete Service/a: {}, delete PersistentVolumeClaim/a: {}}
