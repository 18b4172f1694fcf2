# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: node-host
  labels:
    app.kubernetes.io/name: node-host
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node-host
  labels:
    app.kubernetes.io/name: node-host
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: node-host
      app.kubernetes.io/part-of: orrery
  serviceName: node-host
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: node-host
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: node-host
      enableServiceLinks: false
      securityContext:
        runAsUser: 0
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node-host
          image: orrery.local/node-host:0.6.0
          args:
            - node-$(INDEX)
          env:
            - name: INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
          securityContext:
            readOnlyRootFilesystem: true
            privileged: true
          volumeMounts:
            - name: data
              mountPath: /var/lib/orrery
            - name: tmp
              mountPath: /tmp
            - name: nodes
              mountPath: /var/lib/orrery-nodes
              mountPropagation: Bidirectional
      volumes:
        - name: nodes
          hostPath:
            path: /var/lib/orrery-nodes/orrery
            type: DirectoryOrCreate
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: node-host
  labels:
    app.kubernetes.io/name: node-host
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: node-host
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: node-host
  labels:
    app.kubernetes.io/name: node-host
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: node-host
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/part-of: orrery
