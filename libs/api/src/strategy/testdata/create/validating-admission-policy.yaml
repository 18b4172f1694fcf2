apiVersion: admissionregistration.k8s.io/v1
resource: validatingadmissionpolicies
base:
  metadata: { name: p }
  spec: { matchConstraints: { resourceRules: [{ operations: [CREATE], apiGroups: [apps], apiVersions: [v1], resources: [deployments] }] }, validations: [{ expression: 'true' }] }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: nothing to check
    patch: { spec: { validations: null, matchConstraints: null, failurePolicy: Never } }
    errors:
      - 'spec.failurePolicy: Unsupported value: "Never": supported values: "Fail", "Ignore"'
      - 'spec.matchConstraints: Required value'
      - 'spec.validations: Required value: validations or auditAnnotations must contain at least one item'
      - 'spec.auditAnnotations: Required value: validations or auditAnnotations must contain at least one item'
  - name: parameters
    patch: { spec: { paramKind: { apiVersion: a/b/c, kind: '' } } }
    errors:
      - 'spec.paramKind.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c'
      - 'spec.paramKind.kind: Required value'
  - name: variables
    patch: { spec: { variables: [{ name: in, expression: '1' }, { name: a b, expression: '' }] } }
    errors:
      - 'spec.variables[0].name: Invalid value: "in": must be a valid CEL identifier'
      - 'spec.variables[1].name: Invalid value: "a b": must be a valid CEL identifier'
      - 'spec.variables[1].expression: Required value: expression is not specified'
  - name: messages
    patch: { spec: { validations: [{ expression: '', message: "a\nb", messageExpression: ' ', reason: Because }] } }
    errors:
      - 'spec.validations[0].expression: Required value: expression is not specified'
      - 'spec.validations[0].messageExpression: Invalid value: " ": must be non-empty if specified'
      - 'spec.validations[0].message: Invalid value: "a\nb": must not contain line breaks'
      - 'spec.validations[0].reason: Unsupported value: "Because": supported values: "Forbidden", "Invalid", "RequestEntityTooLarge"'
  - name: annotations
    patch: { spec: { auditAnnotations: [{ key: a b, valueExpression: '' }, { key: k, valueExpression: "'x'" }, { key: k, valueExpression: "'y'" }] } }
    errors:
      - "spec.auditAnnotations[0].key: Invalid value: \"p/a b\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'spec.auditAnnotations[0].valueExpression: Required value: valueExpression is not specified'
      - 'spec.auditAnnotations[2].key: Duplicate value: "k"'
