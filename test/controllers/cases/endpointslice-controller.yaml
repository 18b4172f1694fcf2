follows the readiness of pods, to their end:
  - create Node/n1: {metadata: {labels: {topology.kubernetes.io/zone: east}}}
  - create Pod/a: &pod {spec: {nodeName: n1}, status: {podIP: 10.244.0.9}}
  - create Service/a: &service {spec: {selector: {app: a}}}
  - expect EndpointSlice: [{endpoints: [{addresses: [10.244.0.9], zone: east, conditions: {ready: false}}]}]
  - run Pod:
  - delete Pod:
  - expect EndpointSlice: [{endpoints: [{conditions: {ready: false, serving: true, terminating: true}}]}]
publishes pods that are not ready where the Service asks for it:
  - create Node/n1:
  - create Pod/a: *pod
  - create Service/a: {metadata: {labels: {team: shop}}, spec: {selector: {app: a}, clusterIP: None, publishNotReadyAddresses: true}}
  - expect EndpointSlice: [{metadata: {labels: {team: shop, service.kubernetes.io/headless: ''}}, endpoints: [{conditions: {ready: true, serving: false}}]}]
makes a deleted slice again:
  - create Service/a: *service
  - delete EndpointSlice:
  - wait: 2s
  - expect EndpointSlice: 1
makes none for a Service without a selector:
  - create Service/a:
  - expect EndpointSlice: 0
annotates a new slice with the time of its cause:
  - create Service/a: {spec: {selector: {app: a}}}
  - expect EndpointSlice: [{metadata: {annotations: {endpoints.kubernetes.io/last-change-trigger-time: /Z$/}}}]
