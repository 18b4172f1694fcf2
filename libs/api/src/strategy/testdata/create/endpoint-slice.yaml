apiVersion: discovery.k8s.io/v1
resource: endpointslices
base:
  metadata: { name: web-abc, namespace: default }
  addressType: IPv4
  ports: [{ port: 80 }]
  endpoints: [{ addresses: [10.244.0.2], conditions: { ready: true } }]
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
    expected: { metadata: { generation: 1 }, ports: [{ name: '', port: 80, protocol: TCP }] }
  - name: addresses fit their type
    patch: { endpoints: [{ addresses: ['2001:db8::1'] }, { addresses: [] }] }
    errors:
      - 'endpoints[0].addresses: Invalid value: "2001:db8::1": must be an IPv4 address'
      - 'endpoints[1].addresses: Required value: must contain at least 1 address'
