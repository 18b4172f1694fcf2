pods go as their tolerations end:
  - nodes: {a: {}}
    create Pod/none: {metadata: &linger {annotations: {script: linger}}, spec: {nodeName: $ns-a}}
    create Pod/brief: &brief {metadata: *linger, spec: {nodeName: $ns-a, tolerations: [{key: repair, operator: Exists, effect: NoExecute, tolerationSeconds: 14}]}}
    create Pod/always: {spec: {nodeName: $ns-a, tolerations: [{key: repair, operator: Exists}]}}
  - patch Node/$ns-a: &tainted {spec: {taints: [&repair {key: repair, effect: NoExecute}]}}
  - wait: 11s
a toleration ignores the time at which the taint was added:
  - {nodes: {a: {}}, create Pod/a: *brief, wait: 12s}
  - patch Node/$ns-a: {spec: {taints: [{key: repair, effect: NoExecute, timeAdded: $time(-600)}]}}
  - wait: 11s
a pending eviction ends with the pod or a second taint:
  - {nodes: {a: {}}, create Pod/a: *brief, create Pod/b: *brief}
  - {patch Node/$ns-a: *tainted, wait: 2s, delete Pod/a: {gracePeriodSeconds: 0}}
  - patch Node/$ns-a: {spec: {taints: [*repair, {key: fire, effect: NoExecute}]}}
a terminating pod is marked too:
  - {nodes: {a: {}}, create Pod/a: {metadata: *linger, spec: {nodeName: $ns-a}}}
  - {delete Pod/a: {}, patch Node/$ns-a: *tainted}
