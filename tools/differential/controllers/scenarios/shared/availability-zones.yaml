a large unhealthy zone is evicted at the secondary rate:
  - nodes: {down: {count: 29}, up: {count: 22}}
  - {script Node?$ns=down: not-ready, until: NoExecute, wait: 80s}
  - wait: 25s
a healthy zone is evicted at one node in ten seconds:
  - nodes: {down: {count: 3}, up: {count: 3}}
  - {script Node?$ns=down: not-ready, until: NoExecute}
  - wait: 7s
  - wait: 7s
  - {script Node?$ns=down: ready, while: NoExecute}
a small unhealthy zone is not evicted until it recovers:
  - nodes: {first: {}, second: {}, third: {}, up: {}}
  - {script Node/$ns-first: not-ready, script Node/$ns-second: not-ready, wait: 17s}
  - {script Node/$ns-third: not-ready, wait: 25s}
  - {script Node/$ns-first: ready, wait: 20s}
a lost zone is evicted at the primary rate:
  - nodes: {down: {count: 3}}
  - {script Node?$ns=down: silent, until: NoExecute}
  - wait: 7s
  - wait: 7s
each zone has its own rate:
  - nodes: {a: {count: 2}, b: {count: 2, zone: b}}
  - {script Node?$ns: not-ready, until: NoExecute, wait: 2s}
  - wait: 10s
a Deployment leaves a lost zone:
  - nodes: {a: {}, b: {zone: b}}
    create Service/a: {spec: {selector: {app: a}}}
    create Deployment/a:
      spec:
        template:
          spec:
            tolerations: [{key: $ns, operator: Exists}, &brief {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}]
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: $ns, operator: Exists}]}]}
                preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, preference: {matchExpressions: [{key: $ns, operator: In, values: [a]}]}}]
  - {script Node/$ns-a: silent, wait: 40s}
  - until: 'NoExecute","timeAdded'
  - until: DeletionByTaintManager
  - {script Node/$ns-a: ready, wait: 6s}
a StatefulSet waits until its lost node is out of service:
  - nodes: {a: {}}
    create StatefulSet/a: {spec: {updateStrategy: {type: OnDelete}, template: {spec: {nodeName: $ns-a, tolerations: [*brief]}}}}
  - {script Node/$ns-a: silent, until: DeletionByTaintManager}
  - patch StatefulSet/a: {spec: {template: {spec: {nodeName: worker}}}}
  - taint a: {key: node.kubernetes.io/out-of-service, effect: NoSchedule}
    while: DeletionByTaintManager
