apiVersion: v1
kind: Service
metadata: {name: catalog}
spec:
  type: ClusterIP
  selector: {app: catalog}
  ports:
    - {name: http, port: 80, targetPort: web, protocol: TCP, appProtocol: kubernetes.io/h2c}
    - {name: gossip, port: 7946, targetPort: 7946, protocol: UDP}
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 600}}
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  internalTrafficPolicy: Local
  trafficDistribution: PreferClose
  externalIPs: [192.0.2.10]
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  clusterIPs: [None]
  publishNotReadyAddresses: true
  selector: {app: ledger}
  ports: [{port: 5432}]
---
apiVersion: v1
kind: Service
metadata: {name: kiosk}
spec:
  type: NodePort
  selector: {app: kiosk}
  externalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: v1
kind: Service
metadata: {name: storefront}
spec:
  type: LoadBalancer
  selector: {app: storefront}
  ports: [{name: https, port: 443, targetPort: 8443}]
  allocateLoadBalancerNodePorts: false
  externalTrafficPolicy: Cluster
  loadBalancerClass: example.org/edge
  loadBalancerIP: 192.0.2.20
  loadBalancerSourceRanges: [198.51.100.0/24]
status:
  loadBalancer:
    ingress:
      - {ip: 192.0.2.20, ipMode: Proxy, ports: [{port: 443, protocol: TCP, error: example.org/Busy}]}
      - {hostname: edge.example.org}
  conditions:
    - {type: Provisioned, status: "True", reason: Done, message: ready, lastTransitionTime: "2020-03-01T10:00:00Z"}
cases:
  - {path: status.loadBalancer.ingress.0.ip, value: 192.0.2.020}
---
apiVersion: v1
kind: Service
metadata: {name: payments}
spec: {type: ExternalName, externalName: pay.example.org}
---
apiVersion: v1
kind: Endpoints
metadata: {name: ledger}
subsets:
  - addresses:
      - {ip: 192.0.2.31, hostname: ledger-0, nodeName: rack-1, targetRef: {kind: Pod, name: ledger-0}}
    notReadyAddresses: [{ip: 192.0.2.32}]
    ports:
      - {name: sql, port: 5432, protocol: TCP, appProtocol: postgresql}
      - {name: metrics, port: 9187}
cases:
  - {path: subsets.0.addresses.0.ip, value: 192.0.2.031}
  - {path: subsets.0.addresses.0.ip, value: "::ffff:192.0.2.31"}
  - {path: subsets.0.addresses.0.ip, value: "2001:DB8:0::31"}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ledger-v4, labels: {kubernetes.io/service-name: ledger}}
addressType: IPv4
endpoints:
  - addresses: [192.0.2.31]
    conditions: {ready: true, serving: true, terminating: false}
    hostname: ledger-0
    nodeName: rack-1
    zone: north
    targetRef: {kind: Pod, name: ledger-0}
    hints: {forZones: [{name: north}], forNodes: [{name: rack-1}]}
ports:
  - {name: sql, port: 5432, protocol: TCP, appProtocol: postgresql}
  - {name: metrics, port: 9187}
cases:
  - {path: endpoints.0.addresses.0, value: 192.0.2.031}
  - {path: endpoints.0.addresses.0, value: "::ffff:192.0.2.31"}
  - {path: endpoints.0.addresses.0, value: "2001:DB8:0::31"}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ledger-v6}
addressType: IPv6
endpoints: [{addresses: ["2001:db8::31"]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ledger-names}
addressType: FQDN
endpoints: [{addresses: [ledger.example.org]}]
