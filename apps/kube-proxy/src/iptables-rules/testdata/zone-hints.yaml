apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec: { clusterIP: 10.96.0.21, ports: [{ port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-1, namespace: default, labels: { kubernetes.io/service-name: web } }
addressType: IPv4
ports: [{ port: 8080 }]
endpoints:
- { addresses: [10.244.0.2], hints: { forZones: [{ name: a }], forNodes: [{ name: node-2 }] } }
- { addresses: [10.244.1.2], hints: { forZones: [{ name: b }], forNodes: [{ name: node-3 }] } }
---
# A headless slice counts for nothing; its endpoint without hints would otherwise void the others'.
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-2, namespace: default, labels: { kubernetes.io/service-name: web, service.kubernetes.io/headless: "" } }
addressType: IPv4
ports: [{ port: 8080 }]
endpoints:
- { addresses: [10.244.2.2] }
