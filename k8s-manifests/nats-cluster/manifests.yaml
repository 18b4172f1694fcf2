# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: nats-cluster
  labels:
    app.kubernetes.io/name: nats-cluster
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nats-cluster
  labels:
    app.kubernetes.io/name: nats-cluster
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: nats-cluster
      app.kubernetes.io/part-of: orrery
  serviceName: nats-cluster
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nats-cluster
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: nats-cluster
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: nats-cluster
                    app.kubernetes.io/part-of: orrery
      containers:
        - name: nats
          image: orrery.local/nats:0.6.0
          args:
            - /etc/orrery/nats.conf
          startupProbe:
            httpGet:
              path: /varz
              port: 8222
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8222
            timeoutSeconds: 5
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /varz
              port: 8222
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: config
              mountPath: /etc/orrery
              readOnly: true
            - name: data
              mountPath: /var/lib/orrery
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          projected:
            sources:
              - secret:
                  name: nats-cluster
              - secret:
                  name: nats-cluster-live
                  optional: true
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 4Gi
---
apiVersion: v1
kind: Service
metadata:
  name: nats-cluster
  labels:
    app.kubernetes.io/name: nats-cluster
    app.kubernetes.io/part-of: orrery
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: nats-cluster
    app.kubernetes.io/part-of: orrery
  ports:
    - port: 4222
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: nats-cluster
  labels:
    app.kubernetes.io/name: nats-cluster
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: nats-cluster
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nats-cluster
  labels:
    app.kubernetes.io/name: nats-cluster
    app.kubernetes.io/part-of: orrery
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
              app.kubernetes.io/part-of: orrery
      ports:
        - port: 4222
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: nats-cluster
              app.kubernetes.io/part-of: orrery
      ports:
        - port: 6222
