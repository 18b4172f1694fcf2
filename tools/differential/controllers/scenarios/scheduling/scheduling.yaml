says why no node fits:
  - create Pod/large: {spec: {containers: [{name: main, image: hello, resources: {limits: {cpu: '8', memory: 32Gi, example.com/gpu: '1'}}}]}}
    create Pod/selective: {spec: {nodeSelector: {disk: fast}}}
    create Pod/claiming: {spec: {volumes: &volumes [{name: data, persistentVolumeClaim: {claimName: a}}]}}
    create Pod/foreign: {spec: {schedulerName: other}}
waits for a cordon and a taint to go:
  - {patch Node/n1: {spec: {unschedulable: true}}, patch Node/n2: {spec: {taints: [{key: team, value: data, effect: NoSchedule}]}}, wait: 2s, create Pod/a: {spec: {nodeSelector: {topology.kubernetes.io/zone: east}}}}
  - {patch Node/n2: {spec: {taints: null}}, until: Successfully assigned, patch Node/n1: {spec: {unschedulable: null}}}
waits for a gate:
  - create Pod/a: {spec: {schedulingGates: [{name: example.com/wait}], nodeSelector: &n1 {kubernetes.io/hostname: n1}}}
  - patch Pod/a: {spec: {schedulingGates: null}}
waits for a host port:
  - create Pod/a: &port {spec: {nodeSelector: *n1, containers: [{name: main, image: hello, ports: [{containerPort: 80, hostPort: 80}]}]}}
    create Pod/b: *port
  - delete Pod/a: {}
honours pod affinity and anti-affinity:
  - create Pod/a: {spec: {nodeName: n1}}
    create Pod/near: {spec: {affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: &all {matchLabels: {app: a}}}]}}}}
  - create Pod/far: &far {spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: topology.kubernetes.io/zone, labelSelector: *all}]}}}}
    create Pod/nowhere: *far
spreads pods over zones:
  - create Pod/a: {spec: {nodeName: n1}}
  - create Pod/b: {spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: *all}]}}
    create Pod/c: {spec: {topologySpreadConstraints: [{maxSkew: 1, minDomains: 3, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: *all}]}}
    create Pod/d: {spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule, labelSelector: *all}]}}
prefers the emptiest node:
  - create Pod/a: {spec: {nodeName: n1, containers: &half [{name: main, image: hello, resources: {requests: {cpu: '2', memory: 8Gi}}}]}}
    create Pod/b: {spec: {nodeName: n3, containers: *half}}
  - create Pod/c: {spec: {containers: *half}}
binds a local volume for its first consumer:
  - create StorageClass/$ns: {provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}
    create PersistentVolume/$ns: {spec: {storageClassName: $ns, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n2]}]}]}}}}
    wait: 1s
    create PersistentVolumeClaim/a: {spec: {storageClassName: $ns}}
  - create Pod/a: {spec: {volumes: *volumes}}
  - create Pod/b: {spec: {volumes: *volumes, nodeSelector: *n1}}
