apiVersion: v1
resource: services
base:
  metadata: { name: web, namespace: default }
  spec: { selector: { app: web }, ports: [{ port: 80 }] }
cases:
  - name: a plain service is fine
    patch: {}
    errors: []
  - name: ports are required
    patch: { spec: { ports: null } }
    errors: ['spec.ports: Required value']
  - name: a headless service may have none
    patch: { spec: { ports: null, clusterIP: None } }
    errors: []
  - name: several ports have names
    patch: { spec: { ports: [{ port: 80, name: a }, { port: 80 }] } }
    errors:
      - 'spec.ports[1].name: Required value'
      - 'spec.ports[1]: Duplicate value: {"Name":"","Protocol":"TCP","AppProtocol":null,"Port":80,"TargetPort":0,"NodePort":0}'
  - name: node ports need the type
    patch: { spec: { ports: [{ port: 80, nodePort: 30080 }] } }
    errors: ["spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'"]
  - name: an unknown type
    patch: { spec: { type: Magic } }
    errors: ['spec.type: Unsupported value: "Magic": supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort"']
  - name: an address that is none
    patch: { spec: { clusterIP: 10.96.0.300 } }
    errors: ['spec.clusterIPs[0]: Invalid value: "10.96.0.300": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)']
  - name: names are labels of the old kind
    patch: { metadata: { name: 1Web } }
    errors:
      - "metadata.name: Invalid value: \"1Web\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
  - name: a name elsewhere has no address
    patch: { spec: { type: ExternalName, externalName: A_, clusterIP: 10.0.0.1, ipFamilies: [IPv4] } }
    errors:
      - 'spec.clusterIPs: Forbidden: may not be set for ExternalName services'
      - 'spec.ipFamilies: Forbidden: may not be set for ExternalName services'
      - "spec.externalName: Invalid value: \"A_\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  - name: what only load balancers have
    patch: { spec: { loadBalancerClass: a.b/c, loadBalancerSourceRanges: [10.0.0.0/33], allocateLoadBalancerNodePorts: true, healthCheckNodePort: 30000, externalTrafficPolicy: Local } }
    errors:
      - "spec.LoadBalancerSourceRanges: Forbidden: may only be used when `type` is 'LoadBalancer'"
      - 'spec.LoadBalancerSourceRanges[0]: Invalid value: "10.0.0.0/33": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'
      - "spec.allocateLoadBalancerNodePorts: Forbidden: may only be used when `type` is 'LoadBalancer'"
      - "spec.loadBalancerClass: Forbidden: may only be used when `type` is 'LoadBalancer'"
      - 'spec.externalTrafficPolicy: Invalid value: "Local": may only be set for externally-accessible services'
      - "spec.healthCheckNodePort: Invalid value: 30000: may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'"
  - name: two stacks
    patch: { spec: { clusterIP: 10.0.0.1, clusterIPs: [10.0.0.1, 10.0.0.2], ipFamilies: [IPv6, IPv6], ipFamilyPolicy: Both } }
    errors:
      - 'spec.ipFamilies[1]: Duplicate value: "IPv6"'
      - 'spec.ipFamilyPolicy: Unsupported value: "Both": supported values: "PreferDualStack", "RequireDualStack", "SingleStack"'
      - 'spec.clusterIPs: Invalid value: ["10.0.0.1","10.0.0.2"]: may specify no more than one IP for each IP family'
      - 'spec.clusterIPs[0]: Invalid value: "10.0.0.1": expected an IPv6 value as indicated by `ipFamilies[0]`'
      - 'spec.clusterIPs[1]: Invalid value: "10.0.0.2": expected an IPv6 value as indicated by `ipFamilies[1]`'
  - name: addresses from outside
    patch: { spec: { externalIPs: [127.0.0.1, x], trafficDistribution: Far, sessionAffinity: ClientIP, sessionAffinityConfig: { clientIP: { timeoutSeconds: 0 } } } }
    errors:
      - 'spec.sessionAffinityConfig.clientIP.timeoutSeconds: Invalid value: 0: must be greater than 0 and less than 86400'
      - 'spec.externalIPs[0]: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)'
      - 'spec.externalIPs[1]: Invalid value: "x": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'
      - 'spec.trafficDistribution: Unsupported value: "Far": supported values: "PreferClose", "PreferSameZone", "PreferSameNode"'
