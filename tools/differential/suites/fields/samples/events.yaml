apiVersion: v1
kind: Event
metadata: {name: cart.17a}
involvedObject: {apiVersion: v1, kind: Pod, namespace: $NAMESPACE, name: cart, fieldPath: "spec.containers{app}"}
type: Warning
reason: Slow
message: The cart is slow
count: 3
source: {component: watchdog, host: rack-7}
firstTimestamp: "2020-03-01T10:00:00Z"
lastTimestamp: "2020-03-01T10:05:00Z"
cases:
  - {path: metadata.name, value: "shop:reader.17a"}
---
apiVersion: v1
kind: Event
metadata: {name: cart.17b}
involvedObject: {kind: Pod, namespace: shop, name: cart}
eventTime: "2020-03-01T10:00:00.000001Z"
reason: Slow
action: Measure
reportingComponent: example.org/watchdog
reportingInstance: watchdog-1
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: cart.17c}
regarding: {apiVersion: v1, kind: Pod, namespace: shop, name: cart}
related: {kind: Node, name: rack-7}
eventTime: "2020-03-01T10:00:00.000001Z"
series: {count: 4, lastObservedTime: "2020-03-01T10:05:00.000001Z"}
type: Normal
reason: Recovered
action: Measure
note: The cart is quick again
reportingController: example.org/watchdog
reportingInstance: watchdog-1
cases:
  - {path: metadata.name, value: "shop:reader.17c"}
