apiVersion: resource.k8s.io/v1
resource: resourceclaims
base:
  metadata: { name: gpu, namespace: default }
  spec: { devices: { requests: [{ name: gpu, exactly: { deviceClassName: x } }] } }
cases:
  - name: labels may change
    patch: { metadata: { labels: { a: b } } }
    errors: []
  - name: the claim stays
    patch: { spec: { devices: { requests: [] } } }
    errors:
      - 'spec: Invalid value: {"Devices":{"Requests":[],"Constraints":null,"Config":null}}: field is immutable'
