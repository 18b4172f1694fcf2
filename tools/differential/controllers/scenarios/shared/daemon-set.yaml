follows the labels of nodes:
  - nodes: {a: {}, b: {}}
    create DaemonSet/a: {spec: {template: {spec: {nodeSelector: {$ns: a}, tolerations: [{key: $ns, operator: Exists}]}}}}
  - patch Node/$ns-b: {metadata: {labels: {$ns: a}}}
  - patch Node/$ns-a: {metadata: {labels: {$ns: other}}}
  - patch Node/$ns-b: {spec: {taints: [{key: closed, effect: NoSchedule}]}}
rolls out and back:
  - create DaemonSet/a: {}
  - image DaemonSet/a: unready
  - image DaemonSet/a: hello:1
surges before it deletes:
  - create DaemonSet/a: {spec: {updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
  - image DaemonSet/a: unready
  - script Pod: ready
replaces a failed pod under OnDelete:
  - create DaemonSet/a: {spec: {updateStrategy: {type: OnDelete}}}
  - image DaemonSet/a: hello:2
  - script Pod: exit:1
has an unscheduled pod for a node that no longer matches:
  - nodes: {a: {}}
    create DaemonSet/a: {spec: {template: {spec: {schedulerName: none, nodeSelector: {$ns: a}, tolerations: [{key: $ns, operator: Exists}]}}}}
  - patch Node/$ns-a: {metadata: {labels: {$ns: other}}}
