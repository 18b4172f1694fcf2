apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec:
  clusterIPs: [10.96.0.21, "fd00:96::21"]
  externalIPs: [198.51.100.1, 198.051.100.2, "2001:db8::1", "2001:DB8:0::1"]
  ports: [{ port: 80, protocol: SCTP }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-1, namespace: default, labels: { kubernetes.io/service-name: web } }
addressType: IPv6
ports: [{ port: 8080, protocol: SCTP }]
endpoints:
- { addresses: ["fd00:244::2"] }
