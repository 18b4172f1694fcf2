taints a node by its conditions and its cordon, as long as they last:
  - create Node/n1: {spec: {unschedulable: true}, status: {conditions: [&ready {type: Ready, status: 'True', lastHeartbeatTime: $time(0)}]}}
  - expect Node/n1: {spec: {taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}}
  - patch Node/n1: {spec: {unschedulable: null}, status: {conditions: [*ready, {type: DiskPressure, status: 'True'}]}}
  - expect Node/n1: {spec: {taints: [{key: node.kubernetes.io/disk-pressure, effect: NoSchedule}]}}
sends pods away from a node that is not ready:
  - create Node/n1: {status: {conditions: [*ready]}}
  - create Node/n2: {status: {conditions: [*ready]}}
  - create Pod/a: {spec: {nodeName: n1}}
  - run Pod:
  - wait: 6s
  - patch Node/n1: {status: {conditions: [{type: Ready, status: 'False', lastHeartbeatTime: $time(0)}]}}
  - wait: 11s
  - expect Node/n1: {spec: {taints: [{effect: NoSchedule}, {key: node.kubernetes.io/not-ready, effect: NoExecute}]}}
gives a silent node fifty seconds:
  - create Node/n3: {status: {conditions: [*ready]}}
  - wait: 45s
  - expect Node/n3: {status: {conditions: [{status: 'True'}]}}
  - wait: 16s
  - expect Node/n3: {status: {conditions: [{type: Ready, status: Unknown, reason: NodeStatusUnknown}, {}, {}, {}]}}
