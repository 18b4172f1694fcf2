apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "{{ name }}"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "{{ name }}"}
subjects: [{kind: ServiceAccount, name: "{{ name }}", namespace: "{{ namespace }}"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "{{ name }}"}
rules: [{apiGroups: [shop.example.com], resources: [widgets], verbs: [get, list, watch]}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: "{{ name }}"}
