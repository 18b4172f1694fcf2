apiVersion: networking.k8s.io/v1
resource: servicecidrs
base:
  metadata: { name: more }
  spec: { cidrs: ['10.100.0.0/16'] }
cases:
  - name: ranges stay
    patch: { spec: { cidrs: ['10.101.0.0/16'] } }
    errors:
      - 'spec.cidrs[0]: Invalid value: "10.101.0.0/16": field is immutable'
  - name: a range of the other family may be added
    patch: { spec: { cidrs: ['10.100.0.0/16', 'fd00::/112'] } }
    errors: []
