apiVersion: v1
kind: ServiceAccount
metadata: {name: checkout}
automountServiceAccountToken: false
secrets: [{name: checkout-token}]
imagePullSecrets: [{name: registry}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules:
  - {apiGroups: ["", apps], resources: [configmaps, deployments/scale], resourceNames: [cart], verbs: [get, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: scraper}
rules:
  - {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
  - {nonResourceURLs: [/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: auditors}
aggregationRule:
  clusterRoleSelectors: [{matchLabels: {example.org/audit: "true"}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects:
  - {kind: ServiceAccount, name: checkout}
  - {kind: User, apiGroup: rbac.authorization.k8s.io, name: mara@example.org}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: scrapers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: scraper}
subjects:
  - {kind: ServiceAccount, name: scraper, namespace: monitoring}
  - {kind: Group, apiGroup: rbac.authorization.k8s.io, name: on-call}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: mara}
spec:
  signerName: example.org/staff
  expirationSeconds: 7200
  usages: [digital signature, client auth]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHT01FSUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWJXRnlZVEFxTUFVR0F5dGxjQU1oQUc0ZzlDUHNqZmJqK0t1UQpQUFAzYWJxQm9yOWlKMmptWVN3cUJ5R1Q4TmpLb0FBd0JRWURLMlZ3QTBFQXRZNlhWWktRWnJ6ZGkrRlB1MlBDCmF5clpveXVIaU5XT0JoM0N0R3hQSGlkZHJWcEhqVTJNQ0Zod0N0MzV0Q1ZwekhUWWhlemNIMUZmUFlWL0VtTXUKQWc9PQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
status:
  conditions:
    - type: Failed
      status: "True"
      reason: Offline
      message: the signer is offline
      lastUpdateTime: "2020-03-01T10:00:00Z"
      lastTransitionTime: "2020-03-01T10:00:00Z"
