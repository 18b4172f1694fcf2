# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: Service
metadata:
  name: kubelet-metrics
  labels:
    app.kubernetes.io/name: kubelet
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kubelet
    app.kubernetes.io/part-of: orrery
  ports:
    - name: kubelet
      port: 19083
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kubelet-metrics
  labels:
    app.kubernetes.io/name: kubelet
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: kubelet
      app.kubernetes.io/part-of: orrery
      app.kubernetes.io/component: metrics
  endpoints:
    - port: kubelet
      path: /metrics
      honorLabels: true
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: kubelet
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: kubelet-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
        - targetLabel: metrics_path
          replacement: /metrics
    - port: kubelet
      path: /metrics/cadvisor
      honorLabels: true
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: kubelet
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: kubelet-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
        - targetLabel: metrics_path
          replacement: /metrics/cadvisor
    - port: kubelet
      path: /metrics/resource
      honorLabels: true
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: kubelet
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: kubelet-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
        - targetLabel: metrics_path
          replacement: /metrics/resource
    - port: kubelet
      path: /metrics/probes
      honorLabels: true
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: kubelet
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: kubelet-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
        - targetLabel: metrics_path
          replacement: /metrics/probes
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kubelet-metrics
  labels:
    app.kubernetes.io/name: kubelet
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kubelet
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orrery.local/scrapes: "true"
      ports:
        - port: 19083
