gives each node a pod, also one that comes later:
  - create Node/n1:
  - create DaemonSet/a:
  - run Pod:
  - create Node/n2:
  - expect DaemonSet/a: {status: {desiredNumberScheduled: 2, currentNumberScheduled: 2, numberReady: 1, numberUnavailable: 1}}
  - events DaemonSet/a: ['Normal SuccessfulCreate Created pod: a-.{5}']
follows the labels of nodes:
  - create Node/n1:
  - create DaemonSet/a: {spec: {template: {spec: {nodeSelector: {disk: fast}}}}}
  - expect Pod: 0
  - patch Node/n1: {metadata: {labels: {disk: fast}}}
  - expect Pod: 1
  - patch Node/n1: {metadata: {labels: null}}
  # A change of the node alone does not concern an unscheduled pod.
  - patch DaemonSet/a: {metadata: {labels: {sync: first}}}
  - expect Pod: 0
tolerates a cordon, keeps its pod under NoSchedule and gives it up under NoExecute:
  - create Node/n1: {spec: {taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}}
  - create DaemonSet/a:
  - patch Node/n1: {spec: {taints: [{key: mine, effect: NoSchedule}]}}
  - patch DaemonSet/a: {metadata: {labels: {sync: first}}}
  - expect DaemonSet/a: {status: {desiredNumberScheduled: 0, numberMisscheduled: 1}}
  - patch Node/n1: {spec: {taints: [{key: mine, effect: NoExecute}]}}
  - patch DaemonSet/a: {metadata: {labels: {sync: second}}}
  - expect Pod: 0
updates one node at a time:
  - create Node/n1:
  - create Node/n2:
  - create DaemonSet/a:
  - run Pod:
  - patch DaemonSet/a: &new {spec: {template: {metadata: {labels: {v: new}}}}}
  - expect Pod?v: 1
  - run Pod?v:
  - expect Pod?v: 2
keeps the old pod until the new one is ready with maxSurge:
  - create Node/n1:
  - create DaemonSet/a: {spec: {updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}
  - run Pod:
  - patch DaemonSet/a: *new
  - expect Pod: 2
  - run Pod?v:
  - expect Pod: [{metadata: {labels: {v: new}}}]
takes up the old revision again after a rollback:
  - create Node/n1:
  - create DaemonSet/a: {spec: {updateStrategy: {type: OnDelete}}}
  - patch DaemonSet/a: *new
  - expect Pod?v: 0
  - patch DaemonSet/a: {spec: {template: {metadata: {labels: {v: null}}}}}
  - expect ControllerRevision?!v: [{revision: 3}]
replaces a failed pod:
  - create Node/n1:
  - create DaemonSet/a:
  - exit Pod: 1
  - expect Pod: [{status: {phase: Pending}}]
  - events DaemonSet/a: ['Warning FailedDaemonPod Found failed daemon pod $ns/a-.{5} on node n1, will try to kill it']
