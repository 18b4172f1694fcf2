# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orrery
  labels:
    app.kubernetes.io/name: orrery
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orrery
  labels:
    app.kubernetes.io/name: orrery
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: orrery
      app.kubernetes.io/part-of: orrery
  serviceName: orrery
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: orrery
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: orrery
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: orrery
          image: orrery.local/orrery:0.6.0
          args:
            - --data=/var/lib/orrery/cluster
            - run
            - --bus=memory
            - --containers=simulated
            - --port=6443
          env:
            - name: HOME
              value: /var/lib/orrery
          readinessProbe:
            exec:
              command:
                - busybox
                - nc
                - 127.0.0.1
                - "6443"
                - -e
                - "true"
            periodSeconds: 2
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
            - name: data
              mountPath: /var/lib/orrery
            - name: tmp
              mountPath: /tmp
      volumes:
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orrery
  labels:
    app.kubernetes.io/name: orrery
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: orrery
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orrery
  labels:
    app.kubernetes.io/name: orrery
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: orrery
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
