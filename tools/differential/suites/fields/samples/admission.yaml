# All rules name a group that is never served, so nothing is called or evaluated.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: checks}
webhooks:
  - name: orders.unserved.example.com
    admissionReviewVersions: [v1, v1beta1]
    sideEffects: None
    failurePolicy: Ignore
    matchPolicy: Exact
    timeoutSeconds: 5
    clientConfig: {service: {namespace: shop, name: checks, path: /validate/orders, port: 9443}, caBundle: Y2E=}
    rules:
      - {apiGroups: [unserved.example.com], apiVersions: [v1, v2], operations: [CREATE, UPDATE], resources: [orders, orders/status], scope: Namespaced}
    namespaceSelector: {matchExpressions: [{key: tier, operator: NotIn, values: [system]}]}
    objectSelector: {matchLabels: {app: shop}}
    matchConditions:
      - {name: not-nodes, expression: "!('system:nodes' in request.userInfo.groups)"}
      - {name: example.com/has-spec, expression: has(object.spec)}
  - name: carts.unserved.example.com
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    clientConfig: {url: 'https://checks.invalid/carts'}
cases:
  - {path: webhooks.0.clientConfig.service.name}
  - {path: webhooks.0.rules.0.resources, value: [orders, '*']}
  - {path: webhooks.0.rules.0.resources, value: ['*', orders]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: defaults}
webhooks:
  - name: orders.unserved.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    reinvocationPolicy: IfNeeded
    clientConfig: {url: 'https://defaults.invalid:9443/mutate'}
    rules: [{apiGroups: [unserved.example.com], apiVersions: ['*'], operations: ['*'], resources: ['*', '*/scale']}]
    matchConditions: [{name: is-real, expression: '!request.dryRun'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: order-size}
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    matchPolicy: Exact
    objectSelector: {matchLabels: {app: shop}}
    resourceRules: [{apiGroups: [unserved.example.com], apiVersions: [v1], operations: [CREATE], resources: [orders]}]
    excludeResourceRules:
      - {apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*'], resourceNames: [bulk, trial], scope: '*'}
  matchConditions: [{name: has-limit, expression: has(params.data)}]
  variables:
    - {name: limit, expression: int(params.data.limit)}
    - {name: excess, expression: size(object.spec.items) - variables.limit}
  validations:
    - {expression: variables.excess <= 0, message: too many items, messageExpression: "'%d too many'.format([variables.excess])", reason: Forbidden}
    - {expression: has(object.spec.customer)}
  auditAnnotations:
    - {key: excess, valueExpression: string(variables.excess)}
    - {key: user, valueExpression: request.userInfo.username}
status:
  observedGeneration: 1
  typeChecking: {expressionWarnings: [{fieldRef: 'spec.validations[1].expression', warning: undefined field}]}
  conditions: [{type: Checked, status: 'True', reason: Done, message: checked, lastTransitionTime: '2020-01-01T00:00:00Z'}]
cases:
  - {path: spec.validations.0.messageExpression, value: "'%d'.format([request.name])"}
  - {path: spec.validations.0.messageExpression, value: "'%d of %d'.format([1])"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: by-name}
spec:
  policyName: absent
  validationActions: [Deny, Audit]
  paramRef: {name: limits, namespace: shop, parameterNotFoundAction: Deny}
  matchResources:
    namespaceSelector: {matchLabels: {tier: production}}
    resourceRules: [{apiGroups: [unserved.example.com], apiVersions: [v1], operations: [CREATE], resources: [orders]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: by-selector}
spec:
  policyName: absent
  validationActions: [Warn]
  paramRef: {selector: {matchLabels: {app: shop}}, parameterNotFoundAction: Allow}
