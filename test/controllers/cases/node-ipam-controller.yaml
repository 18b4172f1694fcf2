passes over a range that a node has brought along:
  - create Node/n1: {spec: {podCIDR: 10.244.0.0/24}}
  - wait: 1s
  - create Node/n2:
  - expect Node/n2: {spec: {podCIDR: 10.244.1.0/24, podCIDRs: [10.244.1.0/24]}}
leaves a range outside of the cluster's alone:
  - create Node/n1: {spec: {podCIDR: 10.9.0.0/24}}
  - expect Node/n1: {spec: {podCIDR: 10.9.0.0/24}}
says that no range is left, and gives one when a node has gone:
  - create Node/n1: {spec: {podCIDR: 10.244.0.0/16}}
  - wait: 1s
  - create Node/n2:
  - events Node/n2: ['Normal CIDRNotAvailable Node n2 status is now: CIDRNotAvailable']
  - delete Node/n1:
  - wait: 4s
  - expect Node/n2: {spec: {podCIDR: '/^10\.244\.\d+\.0.24$/'}}
