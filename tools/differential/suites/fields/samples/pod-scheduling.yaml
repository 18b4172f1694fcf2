apiVersion: v1
kind: Pod
metadata: {name: gated}
spec:
  containers: [{name: app, image: 'app:1'}]
  schedulingGates: [{name: example.org/quota}, {name: approval}]
  schedulerName: batch
  preemptionPolicy: PreemptLowerPriority
  nodeSelector: {disk: ssd}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions: [{key: zone, operator: In, values: [a, b]}, {key: cores, operator: Gt, values: ['4']}]
            matchFields: [{key: metadata.name, operator: NotIn, values: [node-1]}]
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 10, preference: {matchExpressions: [{key: spot, operator: DoesNotExist}]}}
  tolerations:
    - {key: dedicated, operator: Equal, value: batch, effect: NoSchedule}
    - {key: example.org/draining, operator: Exists, effect: NoExecute, tolerationSeconds: 60}
---
apiVersion: v1
kind: Pod
metadata: {name: spread, labels: {app: web, revision: r1, tenant: shop}}
spec:
  containers: [{name: app, image: 'app:1'}]
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: topology.kubernetes.io/zone
          labelSelector: {matchLabels: {app: cache}}
          namespaces: [shop]
          namespaceSelector: {matchLabels: {team: shop}}
          matchLabelKeys: [revision]
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
            mismatchLabelKeys: [tenant]
  topologySpreadConstraints:
    - maxSkew: 1
      minDomains: 2
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: DoNotSchedule
      labelSelector: {matchLabels: {app: web}}
      matchLabelKeys: [revision]
      nodeAffinityPolicy: Honor
      nodeTaintsPolicy: Ignore
---
apiVersion: v1
kind: PodTemplate
metadata: {name: named-host}
template:
  metadata: {labels: {app: mail}, annotations: {example.org/owner: shop}}
  spec:
    containers: [{name: mail, image: 'mail:1', resources: {limits: {cpu: '1'}}}]
    hostname: mail
    subdomain: office
    setHostnameAsFQDN: true
    hostAliases: [{ip: 192.0.2.7, hostnames: [relay.example.org]}]
    dnsPolicy: None
    dnsConfig: {nameservers: [192.0.2.53], searches: [example.org], options: [{name: ndots, value: '2'}]}
    serviceAccountName: mail
    priorityClassName: high
    runtimeClassName: sandbox
    overhead: {cpu: 100m}
