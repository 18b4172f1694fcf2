apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
metadata: {name: resource}
spec:
  user: nobody
  uid: '17'
  groups: [visitors]
  extra: {example.com/scopes: [read]}
  resourceAttributes:
    namespace: $NAMESPACE
    verb: list
    group: apps
    version: v1
    resource: deployments
    labelSelector: {requirements: [{key: app, operator: In, values: [shop]}]}
    fieldSelector: {requirements: [{key: metadata.name, operator: In, values: [shop]}]}
---
apiVersion: authorization.k8s.io/v1
kind: LocalSubjectAccessReview
metadata: {name: local}
spec:
  user: nobody
  resourceAttributes: {namespace: $NAMESPACE, verb: list, resource: pods, labelSelector: {rawSelector: app=shop}}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectAccessReview
metadata: {name: path}
spec:
  nonResourceAttributes: {path: /metrics, verb: get}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectRulesReview
metadata: {name: rules}
spec: {namespace: $NAMESPACE}
---
apiVersion: authentication.k8s.io/v1
kind: TokenReview
metadata: {name: unknown}
spec: {token: no-such-token, audiences: [shop]}
---
apiVersion: authentication.k8s.io/v1
kind: SelfSubjectReview
metadata: {name: self}
---
apiVersion: v1
kind: Binding
metadata: {name: unbound, annotations: {example.com/placed-by: hand}}
target: {apiVersion: v1, kind: Node, name: elsewhere}
