apiVersion: v1
resource: pods
base:
  metadata: { name: web, namespace: default }
  spec: { containers: [{ name: web, image: x }] }
cases:
  - name: selectors and affinities
    patch:
      spec:
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
                - matchExpressions: [{ key: a, operator: In }, { key: b, operator: Gt, values: ['1', '2'] }]
                  matchFields: [{ key: metadata.uid, operator: Exists }, { key: metadata.name, operator: In, values: [A] }]
          podAffinity:
            preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 0, podAffinityTerm: { topologyKey: '' } }]
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: zone, matchLabelKeys: [a] }]
    errors:
      - "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'"
      - "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[1].values: Required value: must be specified single value when `operator` is 'Lt' or 'Gt'"
      - 'spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0].operator: Invalid value: "Exists": not a valid selector operator'
      - 'spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0].key: Invalid value: "metadata.uid": not a valid field selector key'
      - "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[1].values[0]: Invalid value: \"A\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
      - 'spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight: Invalid value: 0: must be in the range 1-100'
      - 'spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.topologyKey: Required value: can not be empty'
      - 'spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.topologyKey: Invalid value: "": name part must be non-empty'
      - "spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.topologyKey: Invalid value: \"\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].matchLabelKeys: Forbidden: must not be specified when labelSelector is not set'
  - name: the pod's own labels become conditions
    patch:
      metadata: { labels: { app: web } }
      spec:
        topologySpreadConstraints:
          - { maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, matchLabelKeys: [app] }
    errors: []
  - name: spreading
    patch:
      spec:
        topologySpreadConstraints:
          - { maxSkew: 0, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, minDomains: 0, nodeTaintsPolicy: Maybe }
          - { maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }
    errors:
      - 'spec.topologySpreadConstraints[0].maxSkew: Invalid value: 0: must be greater than zero'
      - 'spec.topologySpreadConstraints[0].{topologyKey, whenUnsatisfiable}: Duplicate value: "{zone, ScheduleAnyway}"'
      - 'spec.topologySpreadConstraints[0].minDomains: Invalid value: 0: must be greater than zero'
      - 'spec.topologySpreadConstraints[0].minDomains: Invalid value: 0: can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ScheduleAnyway'
      - 'spec.topologySpreadConstraints[0].nodeTaintsPolicy: Unsupported value: "Maybe": supported values: "Honor", "Ignore"'
  - name: tolerations
    patch: { spec: { tolerations: [{ operator: Equal }, { key: a, operator: Exists, value: b }, { key: a, effect: NoSchedule, tolerationSeconds: 1 }] } }
    errors:
      - 'spec.tolerations[0].operator: Invalid value: "Equal": operator must be Exists when `key` is empty, which means "match all values and all keys"'
      - "spec.tolerations[1].operator: Invalid value: \"b\": value must be empty when `operator` is 'Exists'"
      - "spec.tolerations[2].effect: Invalid value: \"NoSchedule\": effect must be 'NoExecute' when `tolerationSeconds` is set"
  - name: names are resolved somehow
    patch: { spec: { dnsPolicy: None } }
    errors: ['spec.dnsConfig: Required value: must provide `dnsConfig` when `dnsPolicy` is None']
  - name: resolvers and hosts
    patch: { spec: { dnsConfig: { nameservers: [1.2.3, 010.0.0.1], searches: ['a_b.c', '.', 'A'], options: [{ value: x }] }, hostAliases: [{ ip: x, hostnames: [a] }] } }
    errors:
      - 'spec.dnsConfig.nameservers[0]: Invalid value: "1.2.3": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'
      - 'spec.dnsConfig.nameservers[1]: Invalid value: "010.0.0.1": must not have leading 0s'
      - "spec.dnsConfig.searches[2]: Invalid value: \"A\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*')"
      - 'spec.dnsConfig.options[0]: Required value: must not be empty'
      - 'spec.hostAliases[0].ip: Invalid value: "x": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'
  - name: gates
    patch: { spec: { nodeName: node-1, schedulingGates: [{ name: a.b/c }, { name: a.b/c }], readinessGates: [{ conditionType: a.b/c }] } }
    errors:
      - 'spec.schedulingGates[1]: Duplicate value: "a.b/c"'
      - 'spec.nodeName: Forbidden: cannot be set until all schedulingGates have been cleared'
  - name: security
    patch:
      spec:
        hostPID: true
        shareProcessNamespace: true
        securityContext: { runAsUser: -1, seccompProfile: { type: Localhost }, sysctls: [{ name: 'a b', value: x }], fsGroupChangePolicy: Never }
        containers:
          - name: web
            image: x
            securityContext: { procMount: Unmasked, appArmorProfile: { type: RuntimeDefault, localhostProfile: x } }
    errors:
      - 'spec.containers[0].securityContext.procMount: Invalid value: "Unmasked": `hostUsers` must be false to use `Unmasked`'
      - 'spec.containers[0].securityContext.appArmorProfile.localhostProfile: Invalid value: "x": can only be set when AppArmor type is Localhost'
      - 'spec.securityContext.runAsUser: Invalid value: -1: must be between 0 and 2147483647, inclusive'
      - 'spec.securityContext.shareProcessNamespace: Invalid value: true: ShareProcessNamespace and HostPID cannot both be enabled'
      - 'spec.securityContext.sysctls[0].name: Invalid value: "a b": must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$'
      - 'spec.securityContext.fsGroupChangePolicy: Unsupported value: "Never": supported values: "Always", "OnRootMismatch"'
      - 'spec.securityContext.seccompProfile.localhostProfile: Required value: must be set when seccomp type is Localhost'
  - name: a Windows pod has nothing of Linux
    patch: { spec: { os: { name: windows }, hostPID: true, securityContext: { runAsUser: 1 }, containers: [{ name: web, image: x, securityContext: { privileged: false } }] } }
    errors:
      - 'spec.hostPID: Forbidden: cannot be set for a windows pod'
      - 'spec.securityContext.runAsUser: Forbidden: cannot be set for a windows pod'
      - 'spec.containers[0].securityContext.privileged: Forbidden: cannot be set for a windows pod'
  - name: users of its own
    patch: { spec: { hostUsers: false, hostNetwork: true, hostIPC: true } }
    errors:
      - 'spec.hostNetwork: Forbidden: when `hostUsers` is false'
      - 'spec.HostIPC: Forbidden: when `hostUsers` is false'
  - name: claims
    patch: { spec: { resourceClaims: [{ name: a }, { name: a, resourceClaimName: b }] } }
    errors:
      - 'spec.resourceClaims[0]: Invalid value: {"Name":"a","ResourceClaimName":null,"ResourceClaimTemplateName":null}: must specify one of: `resourceClaimName`, `resourceClaimTemplateName`'
      - 'spec.resourceClaims[1].name: Duplicate value: "a"'
  - name: odds and ends
    patch: { spec: { preemptionPolicy: Sometimes, activeDeadlineSeconds: 0, hostname: A_, overhead: { cpu: '-1' } } }
    errors:
      - 'spec.activeDeadlineSeconds: Invalid value: 0: must be between 1 and 2147483647, inclusive'
      - "spec.hostname: Invalid value: \"A_\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
      - 'spec.preemptionPolicy: Unsupported value: "Sometimes": supported values: "PreemptLowerPriority", "Never"'
      - 'spec.overhead.limits[cpu]: Invalid value: "-1": must be greater than or equal to 0'
  - name: annotations
    patch: { metadata: { annotations: { controller.kubernetes.io/pod-deletion-cost: '+1', kubernetes.io/config.mirror: x } } }
    errors:
      - 'metadata.annotations[kubernetes.io/config.mirror]: Invalid value: "x": must set spec.nodeName if mirror pod annotation is set'
      - 'metadata.annotations[controller.kubernetes.io/pod-deletion-cost]: Invalid value: "+1": must be a 32bit integer'
