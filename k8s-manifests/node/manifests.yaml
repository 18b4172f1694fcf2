# Written by `npm run manifests` from libs/deploy.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: node
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: node
      app.kubernetes.io/part-of: orrery
  serviceName: node
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: node
        app.kubernetes.io/part-of: orrery
    spec:
      serviceAccountName: node
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: kubelet
          image: orrery.local/kubelet:0.6.0
          args:
            - /etc/orrery/kubelet-node-$(INDEX).json
          env:
            - name: INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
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
        - name: container-runtime
          image: orrery.local/container-runtime:0.6.0
          args:
            - /etc/orrery/container-runtime-node-$(INDEX).json
          env:
            - name: INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          startupProbe:
            httpGet:
              path: /livez
              port: 8081
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8081
            timeoutSeconds: 5
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /livez
              port: 8081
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
        - name: log-collector
          image: orrery.local/log-collector:0.6.0
          args:
            - /etc/orrery/log-collector-node-$(INDEX).json
          env:
            - name: INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          startupProbe:
            httpGet:
              path: /livez
              port: 8082
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8082
            timeoutSeconds: 5
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /livez
              port: 8082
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
                  name: node
              - secret:
                  name: node-live
                  optional: true
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: node
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: node
      app.kubernetes.io/part-of: orrery
  maxUnavailable: 1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: node
  labels:
    app.kubernetes.io/name: node
    app.kubernetes.io/part-of: orrery
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: node
      app.kubernetes.io/part-of: orrery
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: apiserver
              app.kubernetes.io/part-of: orrery
