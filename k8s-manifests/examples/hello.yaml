# Three web servers behind one address. The greeting comes from a ConfigMap, as a mounted file and as a variable.
apiVersion: v1
kind: ConfigMap
metadata:
  name: hello
data:
  greeting: Hello from
  motd: |
    This file is a ConfigMap key.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hello
  labels:
    app: hello
spec:
  replicas: 3
  selector:
    matchLabels:
      app: hello
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: hello
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: web
        image: orrery.local/hello:1
        ports:
        - name: http
          containerPort: 8080
        env:
        - name: GREETING
          valueFrom:
            configMapKeyRef:
              name: hello
              key: greeting
        readinessProbe:
          httpGet:
            path: /
            port: http
          periodSeconds: 1
        lifecycle:
          # The endpoint goes away first, then the server: nobody is cut off during a rolling update.
          preStop:
            exec:
              command: ["sleep", "2"]
        resources:
          requests:
            cpu: 10m
            memory: 16Mi
        volumeMounts:
        - name: config
          mountPath: /etc/hello
      volumes:
      - name: config
        configMap:
          name: hello
---
apiVersion: v1
kind: Service
metadata:
  name: hello
spec:
  selector:
    app: hello
  ports:
  - name: http
    port: 80
    targetPort: http
---
# The way in from outside: `kubectl get ingress hello` shows its address.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: hello
spec:
  rules:
  - http:
      paths:
      - path: /
        pathType: Prefix
        backend:
          service:
            name: hello
            port:
              name: http
