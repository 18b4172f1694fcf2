# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: volume-provisioner
  labels:
    app.kubernetes.io/name: volume-provisioner
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: volume-provisioner
  labels:
    app.kubernetes.io/name: volume-provisioner
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: volume-provisioner
      app.kubernetes.io/part-of: orrery
  serviceName: volume-provisioner
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: volume-provisioner
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: volume-provisioner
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
              matchLabelKeys:
                - apps.kubernetes.io/pod-index
      containers:
        - name: volume-provisioner
          image: orrery.local/volume-provisioner:0.6.0
          command:
            - on-node
            - node-$(INDEX)
            - "0"
            - 18085 19085
            - node
            - /opt/orrery/apps/orrery/dist/programs/volume-provisioner.js
          args:
            - /etc/orrery/volume-provisioner-node-$(INDEX).json
          env:
            - name: INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          startupProbe:
            httpGet:
              path: /livez
              port: 18085
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /readyz
              port: 18085
            timeoutSeconds: 5
            periodSeconds: 5
          livenessProbe:
            httpGet:
              path: /livez
              port: 18085
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            readOnlyRootFilesystem: true
            privileged: true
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
              mountPropagation: Bidirectional
      volumes:
        - name: nodes
          hostPath:
            path: /var/lib/orrery-nodes/orrery
            type: DirectoryOrCreate
        - name: config
          projected:
            sources:
              - secret:
                  name: volume-provisioner
              - secret:
                  name: volume-provisioner-live
                  optional: true
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: volume-provisioner
  labels:
    app.kubernetes.io/name: volume-provisioner
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: volume-provisioner
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: volume-provisioner
  labels:
    app.kubernetes.io/name: volume-provisioner
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: volume-provisioner
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
