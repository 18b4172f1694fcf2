apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec: { clusterIP: 10.96.0.21, type: LoadBalancer, loadBalancerSourceRanges: [" 192.0.2.0/28 ", "fd00::/64"], ports: [{ port: 80 }] }
status: { loadBalancer: { ingress: [{ ip: 198.51.100.1 }] } }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-1, namespace: default, labels: { kubernetes.io/service-name: web } }
addressType: IPv4
ports: [{ port: 8080 }]
endpoints:
- { addresses: [10.244.0.2], nodeName: node-1 }
