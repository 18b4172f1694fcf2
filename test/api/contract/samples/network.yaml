apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: NAME}
spec: {controller: example.com/ingress}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: NAME}
spec: {defaultBackend: {service: {name: somebody, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: 192.168.7.N}
spec: {parentRef: {resource: services, namespace: NAMESPACE, name: NAME}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: NAME}
spec: {podSelector: {}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: NAME}
spec: {cidrs: [192.168.N.0/24]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: NAME}
addressType: IPv4
endpoints: [{addresses: [10.1.2.3]}]
ports: [{name: web, port: 80}]
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: NAME}
eventTime: "2026-01-01T00:00:00.000000Z"
action: Testing
reason: Tested
type: Normal
reportingController: example.com/tester
reportingInstance: tester-1
regarding: {kind: Pod, name: somebody, namespace: NAMESPACE}
