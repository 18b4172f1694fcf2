ends the pods of a node that does not exist:
  - create Node/n1:
  - create Pod/a: {metadata: &held {finalizers: [example.com/count]}, spec: {nodeName: gone}}
  - create Pod/b: {spec: {nodeName: n1}}
  - wait: 82s
  - expect Pod/a: {metadata: {deletionGracePeriodSeconds: 0}, status: {phase: Failed, conditions: [{reason: DeletionByPodGC}]}}
  - expect Pod/b: {metadata: {deletionTimestamp: null}}
ends a pod that was deleted before it had a node:
  - create Pod/a: {metadata: *held}
  - delete Pod:
  - wait: 21s
  - expect Pod/a: {status: {phase: Failed}}
removes deleted pods from a node that is down and declared out of service:
  - create Node/n2: {status: {conditions: [{type: Ready, status: Unknown}]}}
  - create Pod/a: {spec: {nodeName: n2}}
  - create Pod/b: {spec: {nodeName: n2}}
  - delete Pod/a:
  - patch Node/n2: &out {spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}}
  - wait: 21s
  - expect Pod: [{metadata: {name: b}}]
leaves them to a kubelet that is ready:
  - create Node/n3: {status: {conditions: [{type: Ready, status: 'True'}]}}
  - create Pod/a: {spec: {nodeName: n3}}
  - delete Pod:
  - patch Node/n3: *out
  - wait: 21s
  - expect Pod: 1
