# Written by `npm run manifests` from libs/deploy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nats-cluster-monitoring
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nats-cluster
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: nats-cluster-exporter
      ports:
        - port: 8222
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: nats-cluster-exporter
  labels:
    app.kubernetes.io/name: nats-cluster-exporter
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: nats-cluster-exporter
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nats-cluster-exporter
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: exporter
          image: orrery.local/orrery:0.6.0
          command:
            - node
            - /opt/orrery/apps/orrery/dist/programs/orrery.js
            - nats-exporter
            - "7777"
            - nats-cluster-1.nats-cluster:8222
            - nats-cluster-2.nats-cluster:8222
            - nats-cluster-3.nats-cluster:8222
          readinessProbe:
            tcpSocket:
              port: 7777
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
---
apiVersion: v1
kind: Service
metadata:
  name: nats-cluster-exporter-metrics
  labels:
    app.kubernetes.io/name: nats-cluster-exporter
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: nats-cluster-exporter
  ports:
    - name: metrics
      port: 7777
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: nats-cluster-exporter-metrics
  labels:
    app.kubernetes.io/name: nats-cluster-exporter
    app.kubernetes.io/component: metrics
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: nats-cluster-exporter
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      path: /metrics/nats-cluster-1.nats-cluster
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: nats
        - targetLabel: instance
          replacement: nats-cluster-1
    - port: metrics
      path: /metrics/nats-cluster-2.nats-cluster
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: nats
        - targetLabel: instance
          replacement: nats-cluster-2
    - port: metrics
      path: /metrics/nats-cluster-3.nats-cluster
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_namespace
          targetLabel: cluster
        - targetLabel: orrery_service
          replacement: nats
        - targetLabel: instance
          replacement: nats-cluster-3
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nats-cluster-exporter-metrics
  labels:
    app.kubernetes.io/name: nats-cluster-exporter
    app.kubernetes.io/component: metrics
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nats-cluster-exporter
  policyTypes:
    - Ingress
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              orrery.local/scrapes: "true"
      ports:
        - port: 7777
