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
          image: shop:1
          ports: [{name: web, containerPort: 8080}]
          env: [{name: COLOUR, value: blue}, {name: DEBUG, value: "true"}]
          volumeMounts: [{name: settings, mountPath: /etc/shop}]
      volumes: [{name: settings, configMap: {name: "{{ name }}-settings"}}]
---
apiVersion: v1
kind: Service
metadata: {name: "{{ name }}"}
spec: {selector: {app: "{{ name }}"}, ports: [{name: web, port: 80, targetPort: web}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: "{{ name }}"}
spec: {minAvailable: 1, selector: {matchLabels: {app: "{{ name }}"}}}
