keeps a group until its last pod has ended or gone:
  - create PodGroup/a:
  - create Pod/a: &member {spec: {schedulingGroup: {podGroupName: a}}}
  - create Pod/b: *member
  - delete PodGroup:
  - delete Pod/a:
  - expect PodGroup/a: {metadata: {finalizers: [scheduling.k8s.io/podgroup-protection]}}
  - exit Pod/b: 1
  - expect PodGroup: 0
does not keep it for the pods of another group:
  - create PodGroup/b:
  - create Pod/a: *member
  - delete PodGroup:
  - expect PodGroup: 0
