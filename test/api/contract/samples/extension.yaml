apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: NAME}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [nowhere.example.com], apiVersions: ["*"], operations: [CREATE], resources: ["*"]}]
  mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "/data/a", value: "b"}]'}}]
  reinvocationPolicy: Never
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: NAME}
spec: {policyName: somebody}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: NAME}
webhooks:
  - name: one.example.com
    clientConfig: {url: "https://127.0.0.1:9/never"}
    admissionReviewVersions: [v1]
    sideEffects: None
    rules: [{apiGroups: [nowhere.example.com], apiVersions: ["*"], operations: [CREATE], resources: ["*"]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: NAME}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [nowhere.example.com], apiVersions: ["*"], operations: [CREATE], resources: ["*"]}]
  validations: [{expression: "true"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: NAME}
spec: {policyName: somebody, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: NAME}
webhooks:
  - name: one.example.com
    clientConfig: {url: "https://127.0.0.1:9/never"}
    admissionReviewVersions: [v1]
    sideEffects: None
    rules: [{apiGroups: [nowhere.example.com], apiVersions: ["*"], operations: [CREATE], resources: ["*"]}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: samples.NAME.example.com}
spec:
  group: NAME.example.com
  scope: Namespaced
  names: {plural: samples, kind: Sample}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.NAME.nowhere.example.com}
spec:
  group: NAME.nowhere.example.com
  version: v1
  groupPriorityMinimum: 1000
  versionPriority: 10
  service: {namespace: default, name: nobody}
  insecureSkipTLSVerify: true
