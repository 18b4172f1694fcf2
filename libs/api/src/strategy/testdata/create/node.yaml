apiVersion: v1
resource: nodes
base: { metadata: { name: node-1 }, spec: { taints: [{ key: a, effect: NoSchedule }] }, status: { capacity: { cpu: '4' } } }
cases:
  - name: registers with its status
    patch: {}
    errors: []
    expected: { status: { capacity: { cpu: '4' }, allocatable: { cpu: '4' } } }
  - name: an unknown effect
    patch: { spec: { taints: [{ key: a, effect: Never }] } }
    errors: ['metadata.taints[0].effect: Unsupported value: "Never": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"']
  - name: one range of each family
    patch: { spec: { podCIDRs: [10.0.0.0/24, 10.0.1.0/24, x] } }
    errors:
      - 'spec.podCIDRs[2]: Invalid value: "x": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'
      - 'spec.podCIDRs: Internal error: invalid PodCIDRs. failed to check with dual stack with error:invalid CIDR[2]: <nil> (invalid CIDR address: x)'
      - 'spec.podCIDRs: Invalid value: ["10.0.0.0/24","10.0.1.0/24","x"]: may specify no more than one CIDR for each IP family'
  - name: whole pods
    patch: { status: { capacity: { pods: '1500m' } } }
    errors:
      - 'status.capacity.pods: Invalid value: "1500m": must be an integer'
      - 'status.allocatable.pods: Invalid value: "1500m": must be an integer'
