apiVersion: apps/v1
kind: Deployment
metadata: {name: "{{ name }}", labels: {app: "{{ name }}"}}
spec:
  replicas: {{ replicas }}
  selector: {matchLabels: {app: "{{ name }}"}}
  template:
    metadata: {labels: {app: "{{ name }}"}}
    spec:
      serviceAccountName: "{{ name }}"
      containers:
        - name: shop
          image: shop:2
          ports: [{name: web, containerPort: 8080}]
          env: [{name: COLOUR, value: red}, {name: LEVEL, value: info}]
          volumeMounts: [{name: settings, mountPath: /etc/shop}]
      volumes: [{name: settings, configMap: {name: "{{ name }}-settings"}}]
---
apiVersion: v1
kind: Service
metadata: {name: "{{ name }}"}
spec: {selector: {app: "{{ name }}"}, ports: [{name: web, port: 80, targetPort: web}, {name: admin, port: 81, targetPort: web}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: "{{ name }}"}
spec: {defaultBackend: {service: {name: "{{ name }}", port: {name: web}}}}
