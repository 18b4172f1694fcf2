# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: scheduler
  labels:
    app.kubernetes.io/name: scheduler
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: scheduler
  labels:
    app.kubernetes.io/name: scheduler
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: scheduler
      app.kubernetes.io/part-of: orrery
  template:
    metadata:
      labels:
        app.kubernetes.io/name: scheduler
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: scheduler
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
                    app.kubernetes.io/name: scheduler
                    app.kubernetes.io/part-of: orrery
      containers:
        - name: scheduler
          image: orrery.local/scheduler:0.6.0
          args:
            - /etc/orrery/scheduler.json
          startupProbe:
            httpGet:
              path: /livez
              port: 8080
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8080
            timeoutSeconds: 5
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /livez
              port: 8080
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
                  name: scheduler
              - secret:
                  name: scheduler-live
                  optional: true
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: scheduler
  labels:
    app.kubernetes.io/name: scheduler
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: scheduler
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: scheduler
  labels:
    app.kubernetes.io/name: scheduler
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: scheduler
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
