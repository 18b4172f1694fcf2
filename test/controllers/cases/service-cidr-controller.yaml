makes a range ready:
  - create ServiceCIDR/a: {spec: {cidrs: [10.200.0.0/24]}}
  - expect ServiceCIDR/a: {metadata: {finalizers: [networking.k8s.io/service-cidr-finalizer]}, status: {conditions: [{type: Ready, status: 'True'}]}}
keeps a range until its last address is given back:
  - create ServiceCIDR/a: {spec: {cidrs: [10.201.0.0/24]}}
  - wait: 2s
  - create Service/a: {spec: {clusterIP: 10.201.0.9}}
  - delete ServiceCIDR/a:
  - wait: 11s
  - expect ServiceCIDR/a: {status: {conditions: [{status: 'False', reason: Terminating}]}}
  - delete Service/a:
  - expect ServiceCIDR/a: 0
lets a range go whose addresses lie in another:
  - create ServiceCIDR/a: {spec: {cidrs: [10.202.0.0/24]}}
  - create ServiceCIDR/b: {spec: {cidrs: [10.202.0.0/20]}}
  - wait: 2s
  - create Service/a: {spec: {clusterIP: 10.202.0.9}}
  - delete ServiceCIDR/a:
  - wait: 11s
  - expect ServiceCIDR/a: 0
