# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: Service
metadata:
  name: pod-network-metrics
  labels:
    app.kubernetes.io/name: pod-network
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: pod-network
    app.kubernetes.io/part-of: orrery
  ports:
    - name: pod-network
      port: 19082
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: pod-network-metrics
  labels:
    app.kubernetes.io/name: pod-network
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: pod-network
      app.kubernetes.io/part-of: orrery
      app.kubernetes.io/component: metrics
  endpoints:
    - port: pod-network
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: pod-network
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: pod-network-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pod-network-metrics
  labels:
    app.kubernetes.io/name: pod-network
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pod-network
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orrery.local/scrapes: "true"
      ports:
        - port: 19082
