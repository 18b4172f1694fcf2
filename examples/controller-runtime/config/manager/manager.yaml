apiVersion: v1
kind: ServiceAccount
metadata: {name: manager, namespace: default}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: manager-role}
subjects: [{kind: ServiceAccount, name: manager, namespace: default}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: default}
spec:
  selector:
    matchLabels: {app: manager}
  template:
    metadata:
      labels: {app: manager}
    spec:
      serviceAccountName: manager
      containers:
        - name: manager
          image: controller:latest
          # Webhooks would need a certificate, and so cert-manager's CRDs.
          env: [{name: ENABLE_WEBHOOKS, value: 'false'}]
