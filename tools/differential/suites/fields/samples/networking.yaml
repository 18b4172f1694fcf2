apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: storefront}
spec:
  ingressClassName: edge
  defaultBackend: {service: {name: fallback, port: {number: 80}}}
  tls: [{hosts: [shop.example.org, "*.cdn.example.org"], secretName: shop-tls}]
  rules:
    - host: shop.example.org
      http:
        paths:
          - {path: /cart, pathType: Prefix, backend: {service: {name: cart, port: {name: http}}}}
          - path: /images
            pathType: ImplementationSpecific
            backend: {resource: {apiGroup: example.org, kind: Bucket, name: images}}
    - host: "*.cdn.example.org"
      http: {paths: [{path: /, pathType: Exact, backend: {service: {name: cdn, port: {number: 8080}}}}]}
status:
  loadBalancer:
    ingress: [{ip: 192.0.2.20, hostname: edge.example.org, ports: [{port: 443, protocol: TCP}]}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: edge}
spec:
  controller: example.org/edge
  parameters: {apiGroup: example.org, kind: EdgeSettings, name: public, scope: Namespace, namespace: edge}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: ledger}
spec:
  podSelector: {matchLabels: {app: ledger}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchExpressions: [{key: app, operator: In, values: [cart]}]}
          namespaceSelector: {matchLabels: {team: shop}}
        - ipBlock: {cidr: 198.51.100.0/24, except: [198.51.100.128/25]}
      ports: [{port: sql, protocol: TCP}]
  egress:
    - to: [{ipBlock: {cidr: "2001:db8::/32"}}]
      ports: [{port: 8000, endPort: 8100, protocol: UDP}]
---
# IPv6, from which the compared servers allocate nothing.
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: spare}
spec: {cidrs: ["2001:db8:5::/112"]}
status:
  conditions:
    - {type: Ready, status: "False", reason: Planned, message: not yet, lastTransitionTime: "2020-03-01T10:00:00Z"}
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: 192.0.2.77}
spec:
  parentRef: {group: example.org, resource: gateways, namespace: edge, name: public}
