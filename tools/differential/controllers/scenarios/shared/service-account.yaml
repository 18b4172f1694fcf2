the default account and the root CA are restored:
  - {delete ServiceAccount/default: {}, patch ConfigMap/kube-root-ca.crt: {data: {ca.crt: wrong, extra: x}}}
a token Secret is filled and goes with its account:
  - create ServiceAccount/a: {}
  - create Secret/a: {type: kubernetes.io/service-account-token, metadata: {annotations: {kubernetes.io/service-account.name: a}}}
  - delete ServiceAccount/a: {}
ClusterRoles are aggregated:
  - create ClusterRole/$ns-part: {metadata: {labels: {$ns: part}}, rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]}
    create ClusterRole/$ns-all: {aggregationRule: {clusterRoleSelectors: [{matchLabels: {$ns: part}}]}}
  - delete ClusterRole/$ns-part: {}
