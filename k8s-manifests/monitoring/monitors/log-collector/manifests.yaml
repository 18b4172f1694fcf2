# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: Service
metadata:
  name: log-collector-metrics
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/part-of: orrery
  ports:
    - name: log-collector
      port: 19086
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: log-collector-metrics
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: log-collector
      app.kubernetes.io/part-of: orrery
      app.kubernetes.io/component: metrics
  endpoints:
    - port: log-collector
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: log-collector
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: log-collector-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: log-collector-metrics
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: log-collector
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orrery.local/scrapes: "true"
      ports:
        - port: 19086
