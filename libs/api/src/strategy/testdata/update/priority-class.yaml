apiVersion: scheduling.k8s.io/v1
resource: priorityclasses
base:
  metadata: { name: high }
  value: 1000
cases:
  - name: a description is no new generation
    patch: { description: more }
    errors: []
    generation: 1
  - name: values stay
    patch: { value: 1001, preemptionPolicy: Never }
    errors:
      - 'value: Forbidden: may not be changed in an update.'
      - 'preemptionPolicy: Invalid value: "Never": field is immutable'
