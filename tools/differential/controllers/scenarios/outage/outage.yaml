# The zone is unhealthy first. Otherwise upstream sometimes taints a node in the instant before it notices the outage.
nothing is evicted while all nodes are unreachable:
  - nodes: {a: {}, b: {}, c: {count: 3}}
    create Pod/a: {spec: {nodeName: $ns-a, tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 8}]}}
  - {script Node?$ns=c: not-ready, wait: 6s}
  - {script Node: silent, wait: 75s}
  - {script Node?$ns!=a: ready, until: DeletionByTaintManager}
# For the same reason, the last node fails before the rate limit allows another taint.
evictions are cancelled when the last node fails:
  - {nodes: {a: {}, b: {}}, create Pod/a: {spec: {nodeName: $ns-a}}}
  - {script Node/$ns-a: not-ready, until: 'NoExecute","timeAdded', script Node/$ns-b: not-ready, wait: 7s}
an excluded node does not count as healthy:
  - nodes: {a: {}, b: {labels: {node.kubernetes.io/exclude-disruption: ''}}}
  - {script Node/$ns-a: not-ready, wait: 16s}
