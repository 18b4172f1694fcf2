# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ingress-controller
  labels:
    app.kubernetes.io/name: ingress-controller
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ingress-controller
  labels:
    app.kubernetes.io/name: ingress-controller
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ingress-controller
      app.kubernetes.io/part-of: orrery
  strategy:
    type: Recreate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ingress-controller
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: ingress-controller
      enableServiceLinks: false
      securityContext:
        runAsUser: 0
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: node-host
                  app.kubernetes.io/part-of: orrery
                  apps.kubernetes.io/pod-index: "1"
      containers:
        - name: ingress-controller
          image: orrery.local/ingress-controller:0.6.0
          command:
            - on-node
            - node-1
            - "65532"
            - 18080 19080
            - node
            - /opt/orrery/apps/orrery/dist/programs/ingress-controller.js
          args:
            - /etc/orrery/ingress-controller.json
          startupProbe:
            httpGet:
              path: /livez
              port: 18080
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /readyz
              port: 18080
            timeoutSeconds: 5
            periodSeconds: 5
          livenessProbe:
            httpGet:
              path: /livez
              port: 18080
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
              add:
                - SYS_ADMIN
                - SETUID
                - SETGID
                - KILL
          volumeMounts:
            - name: config
              mountPath: /etc/orrery
              readOnly: true
            - name: data
              mountPath: /var/lib/orrery
            - name: tmp
              mountPath: /tmp
            - name: nodes
              mountPath: /var/lib/orrery-nodes
              mountPropagation: HostToContainer
      volumes:
        - name: nodes
          hostPath:
            path: /var/lib/orrery-nodes/orrery
            type: DirectoryOrCreate
        - name: config
          projected:
            sources:
              - secret:
                  name: ingress-controller
              - secret:
                  name: ingress-controller-live
                  optional: true
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ingress-controller
  labels:
    app.kubernetes.io/name: ingress-controller
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ingress-controller
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ingress-controller
  labels:
    app.kubernetes.io/name: ingress-controller
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ingress-controller
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
