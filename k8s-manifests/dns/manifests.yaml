# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dns
  labels:
    app.kubernetes.io/name: dns
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dns
  labels:
    app.kubernetes.io/name: dns
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: dns
      app.kubernetes.io/part-of: orrery
  strategy:
    type: Recreate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dns
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: dns
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: dns
          image: orrery.local/dns:0.6.0
          args:
            - /etc/orrery/dns.json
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
                  name: dns
              - secret:
                  name: dns-live
                  optional: true
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dns
  labels:
    app.kubernetes.io/name: dns
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: dns
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dns
  labels:
    app.kubernetes.io/name: dns
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: dns
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/part-of: orrery
