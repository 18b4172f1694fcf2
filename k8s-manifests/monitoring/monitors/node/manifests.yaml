# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: Service
metadata:
  name: node-metrics
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
  ports:
    - name: kubelet
      port: 9080
    - name: container-runtime
      port: 9081
    - name: log-collector
      port: 9082
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: node-metrics
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: node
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
    - port: container-runtime
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: container-runtime
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: instance
          replacement: container-runtime-node-$1
        - sourceLabels:
            - __meta_kubernetes_pod_name
          regex: .*-([0-9]+)
          targetLabel: node
          replacement: node-$1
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
  name: node-metrics
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
    app.kubernetes.io/component: metrics
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: node
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orrery.local/scrapes: "true"
      ports:
        - port: 9080
        - port: 9081
        - port: 9082
