apiVersion: v1
kind: ConfigMap
metadata: { name: settings, namespace: shop }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: shop }
spec:
  selector: { matchLabels: { app: db } }
  updateStrategy: { rollingUpdate: { maxUnavailable: 2 } }
  template:
    metadata: { labels: { app: db } }
    spec:
      hostnameOverride: db
      containers: [{ name: db, image: db }]
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: { name: gpu }
spec: {}
---
apiVersion: policy/v1beta1
kind: PodDisruptionBudget
metadata: { name: db }
---
apiVersion: v1
kind: Endpoints
metadata: { name: legacy }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: ca }
