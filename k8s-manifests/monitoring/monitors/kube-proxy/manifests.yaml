# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: Service
metadata:
  name: kube-proxy-metrics
  labels:
    app.kubernetes.io/name: kube-proxy
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kube-proxy
    app.kubernetes.io/part-of: orrery
  ports:
    - name: kube-proxy
      port: 19084
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kube-proxy-metrics
  labels:
    app.kubernetes.io/name: kube-proxy
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: kube-proxy
      app.kubernetes.io/part-of: orrery
      app.kubernetes.io/component: metrics
  endpoints:
    - port: kube-proxy
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: kube-proxy
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: kube-proxy-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kube-proxy-metrics
  labels:
    app.kubernetes.io/name: kube-proxy
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kube-proxy
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orrery.local/scrapes: "true"
      ports:
        - port: 19084
