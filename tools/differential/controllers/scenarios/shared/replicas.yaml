a ReplicaSet adopts and releases pods:
  - create Pod/stray: {}
  - create ReplicaSet/a: {spec: {replicas: 2}}
  - patch Pod/stray: {metadata: {labels: {app: b}}}
a ReplicaSet replaces failed and terminating pods:
  - {create Pod/failing: {}, create Pod/leaving: {metadata: {annotations: {script: linger}}}}
  - create ReplicaSet/a: {spec: {replicas: 2}}
  - {script Pod/failing: 'exit:1', delete Pod/leaving: {}}
a ReplicaSet deletes the least valuable pod first:
  - create Pod/pending: {metadata: {annotations: {script: pending}}}
    create Pod/unready: {metadata: {annotations: {script: unready}}}
    create Pod/cheap: {metadata: {annotations: {controller.kubernetes.io/pod-deletion-cost: '-5'}}}
    create Pod/plain: {}
  - create ReplicaSet/a: {spec: {replicas: 3}}
  - patch ReplicaSet/a: {spec: {replicas: 1}}
a ReplicationController scales and orphans its pods:
  - create ReplicationController/a: {spec: {replicas: 3}}
  - patch ReplicationController/a: {spec: {replicas: 1}}
  - delete ReplicationController/a: {}
a ReplicationController reports a Pod Security violation:
  - patch Namespace/$ns: {metadata: {labels: {pod-security.kubernetes.io/enforce: baseline}}}
  - create ReplicationController/a: {spec: {template: {spec: {hostPID: true}}}}
  - patch ReplicationController/a: {spec: {replicas: 0}}
