evicts a pod that does not tolerate the taint:
  - create Node/n1:
  - create Pod/a: {spec: {nodeName: n1}}
  - patch Node/n1: &tainted {spec: {taints: [{key: mine, effect: NoExecute}]}}
  - expect Pod/a: &evicted {metadata: {deletionTimestamp: /./}, status: {conditions: [{type: DisruptionTarget, reason: DeletionByTaintManager}]}}
  - events Pod/a: [Normal TaintManagerEviction Marking for deletion Pod $ns/a]
leaves pods under NoSchedule, and those that tolerate for ever:
  - create Node/n2: {spec: {taints: [{key: other, effect: NoSchedule}, {key: mine, effect: NoExecute}]}}
  - create Pod/a: {spec: {nodeName: n2, tolerations: [{key: mine, operator: Exists}]}}
  - expect Pod/a: &stays {metadata: {deletionTimestamp: null}}
evicts when the toleration is over:
  - create Node/n3: *tainted
  - create Pod/a: {spec: {nodeName: n3, tolerations: &briefly [{key: mine, operator: Exists, effect: NoExecute, tolerationSeconds: 4}]}}
  - expect Pod/a: *stays
  - wait: 4s
  - expect Pod/a: *evicted
gives a pod its whole time on a node that was tainted long before:
  - create Node/n4: {spec: {taints: [{key: mine, effect: NoExecute, timeAdded: $time(-600)}]}}
  - create Pod/a: {spec: {nodeName: n4, tolerations: *briefly}}
  - expect Pod/a: *stays
  - wait: 4s
  - expect Pod/a: *evicted
calls the eviction off with the taint:
  - create Node/n5: *tainted
  - create Pod/a: {spec: {nodeName: n5, tolerations: *briefly}}
  - patch Node/n5: {spec: {taints: null}}
  - wait: 5s
  - expect Pod/a: *stays
  - events Pod/a: [Normal TaintManagerEviction Cancelling deletion of Pod $ns/a]
goes by the first toleration that matches:
  - create Node/n6:
  - create Pod/own-first:
      spec:
        nodeName: n6
        tolerations: [&own {key: pool, operator: Equal, value: batch, effect: NoExecute}, &timed {operator: Exists, effect: NoExecute, tolerationSeconds: 4}]
  - create Pod/timed-first: {spec: {nodeName: n6, tolerations: [*timed, *own]}}
  - create Pod/longer-first: {spec: {nodeName: n6, tolerations: [{key: pool, operator: Exists, effect: NoExecute, tolerationSeconds: 600}, *timed]}}
  - patch Node/n6: {spec: {taints: [{key: pool, value: batch, effect: NoExecute}]}}
  - wait: 5s
  - expect Pod/timed-first: *evicted
  - expect Pod/own-first: *stays
  - expect Pod/longer-first: *stays
