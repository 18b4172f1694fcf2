conditions and a cordon become taints:
  - nodes: {a: {labels: {kubernetes.io/os: linux, kubernetes.io/arch: arm64, beta.kubernetes.io/arch: amd64}}}
  - script Node/$ns-a: DiskPressure
  - patch Node/$ns-a: {spec: {unschedulable: true}}
  - {script Node/$ns-a: MemoryPressure, patch Node/$ns-a: {spec: {unschedulable: null}}}
a node reports NotReady and then falls silent:
  - {nodes: {a: {}}, create Pod/a: {spec: {nodeName: $ns-a}}}
  - {script Node/$ns-a: not-ready, wait: 7s}
  - {script Node/$ns-a: silent, until: NodeStatusUnknown, wait: 7s}
a node returns before the toleration ends:
  - {nodes: {a: {}}, create Pod/a: {spec: {nodeName: $ns-a}}}
  - {script Node/$ns-a: silent, until: 'NoExecute","timeAdded'}
  - {script Node/$ns-a: ready, wait: 7s}
a node never posts its status:
  - nodes: {a: {annotations: {script: silent}}}
  - until: 'NoExecute","timeAdded'
the pods of a deleted node are collected:
  - {nodes: {a: {}}, create Pod/a: {metadata: {finalizers: [example.com/keep]}, spec: {nodeName: $ns-a}}}
  - {delete Node/$ns-a: {}, wait: 20s}
  - until: DeletionByPodGC
