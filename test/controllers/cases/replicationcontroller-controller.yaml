keeps its number of pods:
  - create ReplicationController/a: {spec: {replicas: 2}}
  - delete Pod#0:
  - run Pod#0:
  - expect ReplicationController/a: {status: {replicas: 2, fullyLabeledReplicas: 2, readyReplicas: 1, observedGeneration: 1}}
gives up the pod that is not ready first:
  - create ReplicationController/a: {spec: {replicas: 2}}
  - run Pod#1:
  - patch ReplicationController/a: {spec: {replicas: 1}}
  - expect Pod: [{status: {phase: Running}}]
  - events ReplicationController/a: ['Normal SuccessfulDelete Deleted pod: a-.{5}']
adopts and releases by labels:
  - create Pod/stray:
  - wait: 1s
  - create ReplicationController/a:
  - expect Pod: [{metadata: {ownerReferences: [{kind: ReplicationController, controller: true}]}}]
  - patch Pod/stray: {metadata: {labels: {app: other}}}
  - expect Pod: [{}, {metadata: {name: stray, ownerReferences: null}}]
says why its pods are refused:
  - create ReplicationController/a: {spec: {template: {spec: {priorityClassName: missing}}}}
  - expect ReplicationController/a: {status: {conditions: [{type: ReplicaFailure, message: /no PriorityClass with name missing/}]}}
