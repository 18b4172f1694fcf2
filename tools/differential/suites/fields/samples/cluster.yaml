apiVersion: v1
kind: Node
metadata: {name: rack-7}
spec:
  podCIDR: 10.200.7.0/24
  podCIDRs: [10.200.7.0/24, "2001:db8:7::/64"]
  providerID: metal://rack-7
  unschedulable: true
  taints: [{key: example.org/repair, value: disk, effect: NoExecute, timeAdded: "2020-03-01T10:00:00Z"}]
status:
  capacity: {cpu: "8", memory: 32Gi, pods: "110", hugepages-2Mi: 64Mi, example.org/fpga: "2"}
  allocatable: {cpu: 7500m, memory: 30Gi, pods: "110"}
  addresses: [{type: InternalIP, address: 192.0.2.7}, {type: Hostname, address: rack-7}]
  conditions: [{type: Ready, status: "True", reason: Up, lastHeartbeatTime: "2020-03-01T10:00:00Z"}]
  daemonEndpoints: {kubeletEndpoint: {Port: 10250}}
  nodeInfo: {architecture: arm64, operatingSystem: linux, swap: {capacity: 1048576}}
  images: [{names: ["example.org/cart:3"], sizeBytes: 5000000}]
  volumesAttached: [{name: kubernetes.io/csi/disks^vol-1, devicePath: /dev/sdf}]
  runtimeHandlers: [{name: runc, features: {userNamespaces: true}}]
cases:
  - {path: spec.podCIDR, value: 10.200.07.1/24}
  - {path: spec.podCIDR, value: "::ffff:10.200.7.0/120"}
  - {path: spec.podCIDRs.1, value: none}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: micro-vm}
handler: micro-vm
overhead: {podFixed: {cpu: 200m, memory: 96Mi}}
scheduling:
  nodeSelector: {example.org/kvm: "true"}
  tolerations: [{key: example.org/kvm, operator: Equal, value: only, effect: NoExecute, tolerationSeconds: 30}]
cases:
  - {path: scheduling.tolerations.0.operator, value: In}
  - {path: overhead.podFixed, value: {cpu: "-1"}}
  - {path: scheduling.nodeSelector, value: {beta.kubernetes.io/os: linux}}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: reports}
value: 500
preemptionPolicy: Never
description: Nightly reports
---
apiVersion: v1
kind: LimitRange
metadata: {name: sizes}
spec:
  limits:
    - type: Container
      min: {cpu: 50m}
      max: {cpu: "2", memory: 2Gi}
      default: {cpu: 500m, example.org/fpga: "1"}
      defaultRequest: {cpu: 250m, example.org/fpga: "1"}
      maxLimitRequestRatio: {cpu: "4"}
    - {type: Pod, max: {memory: 4Gi}}
    - {type: PersistentVolumeClaim, min: {storage: 1Gi}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: reports}
spec:
  hard: {pods: "10", requests.cpu: "4", limits.memory: 8Gi}
  scopes: [NotBestEffort, Terminating]
  scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [reports]}]}
status:
  hard: {pods: "10", requests.cpu: "4"}
  used: {pods: "1", requests.cpu: 500m}
cases:
  - {path: spec, value: {hard: {requests.ephemeral-storage: 1Gi}, scopes: [PriorityClass]}}
---
# Without a service, the API is local, and no server dials anything.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.ledgers.example.org}
spec: {group: ledgers.example.org, version: v1, groupPriorityMinimum: 1000, versionPriority: 15}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: reports}
spec:
  priorityLevelConfiguration: {name: workload-low}
  matchingPrecedence: 8000
  distinguisherMethod: {type: ByNamespace}
  rules:
    - subjects:
        - {kind: ServiceAccount, serviceAccount: {namespace: reports, name: exporter}}
        - {kind: User, user: {name: analyst}}
        - {kind: Group, group: {name: analysts}}
      resourceRules: [{verbs: [list, get], apiGroups: [example.org], resources: [orders], namespaces: [shop]}]
      nonResourceRules: [{verbs: [get], nonResourceURLs: [/reports/*]}]
status:
  conditions: [{type: Reviewed, status: "True", reason: Fine, lastTransitionTime: "2020-03-01T10:00:00Z"}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: reports}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 1
    lendablePercent: 50
    borrowingLimitPercent: 120
    limitResponse: {type: Queue, queuing: {queues: 16, handSize: 4, queueLengthLimit: 20}}
status:
  conditions: [{type: Reviewed, status: "True", reason: Fine, lastTransitionTime: "2020-03-01T10:00:00Z"}]
