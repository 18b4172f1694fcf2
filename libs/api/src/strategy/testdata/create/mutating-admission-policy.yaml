apiVersion: admissionregistration.k8s.io/v1
resource: mutatingadmissionpolicies
base:
  metadata: { name: p }
  spec: { reinvocationPolicy: Never, matchConstraints: { resourceRules: [{ operations: [CREATE], apiGroups: [apps], apiVersions: [v1], resources: [deployments] }] }, mutations: [{ patchType: JSONPatch, jsonPatch: { expression: '[]' } }] }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: mutations
    patch: { spec: { mutations: [{ patchType: Merge }, { patchType: JSONPatch }, { patchType: ApplyConfiguration, applyConfiguration: { expression: '' } }], reinvocationPolicy: null } }
    errors:
      - 'spec.mutations[0].patchType: Unsupported value: "Merge": supported values: "ApplyConfiguration", "JSONPatch"'
      - 'spec.mutations[1].jsonPatch: Required value: must be specified when patchType is JSONPatch'
      - 'spec.mutations[2].applyConfiguration.expression: Required value'
      - 'spec.reinvocationPolicy: Required value'
