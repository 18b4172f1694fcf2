apiVersion: v1
resource: namespaces
base: { metadata: { name: shop } }
cases:
  - name: starts active and with its finalizer
    patch: { status: { phase: Terminating } }
    errors: []
    expected: { spec: { finalizers: [kubernetes] }, status: { phase: Active } }
  - name: names have no dots
    patch: { metadata: { name: a.b } }
    errors:
      - "metadata.name: Invalid value: \"a.b\": must not contain dots"
