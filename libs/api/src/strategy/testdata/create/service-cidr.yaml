apiVersion: networking.k8s.io/v1
resource: servicecidrs
base:
  metadata: { name: more }
  spec: { cidrs: ['10.100.0.0/16'] }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: of both families
    patch: { spec: { cidrs: ['10.100.0.0/16', 'fd00::/108'] } }
    errors: []
  - name: at least one
    patch: { spec: { cidrs: [] } }
    errors:
      - 'spec.cidrs: Required value: at least one CIDR required'
  - name: of one family twice
    patch: { spec: { cidrs: ['10.100.0.0/16', '10.101.0.0/16'] } }
    errors:
      - 'spec.cidrs: Invalid value: ["10.100.0.0/16","10.101.0.0/16"]: may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64'
  - name: three
    patch: { spec: { cidrs: ['10.100.0.0/16', '10.101.0.0/16', '10.102.0.0/16'] } }
    errors:
      - 'spec.cidrs: Invalid value: {"CIDRs":["10.100.0.0/16","10.101.0.0/16","10.102.0.0/16"]}: may only hold up to 2 values'
  - name: bits behind the prefix
    patch: { spec: { cidrs: ['10.100.0.1/16'] } }
    errors:
      - 'spec.cidrs[0]: Invalid value: "10.100.0.1/16": must not have bits set beyond the prefix length'
