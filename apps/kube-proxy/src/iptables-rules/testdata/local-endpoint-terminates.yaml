apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec: { clusterIP: 10.96.0.21, type: NodePort, externalTrafficPolicy: Local, ports: [{ port: 80, nodePort: 30080 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-1, namespace: default, labels: { kubernetes.io/service-name: web } }
addressType: IPv4
ports: [{ port: 8080 }]
endpoints:
- { addresses: [10.244.0.2], nodeName: node-1, conditions: { ready: false, serving: true, terminating: true } }
- { addresses: [10.244.1.2], nodeName: node-2 }
