tells a node of a small cluster to cache nothing:
  - create Node/n1:
  - expect Node/n1: &none {metadata: {annotations: {node.alpha.kubernetes.io/ttl: '0'}}}
corrects another number:
  - create Node/n1:
  - patch Node/n1: {metadata: {annotations: {node.alpha.kubernetes.io/ttl: '300'}}}
  - expect Node/n1: *none
corrects what is no number, and keeps other annotations:
  - create Node/n1: {metadata: {annotations: {node.alpha.kubernetes.io/ttl: soon, mine: kept}}}
  - expect Node/n1: {metadata: {annotations: {node.alpha.kubernetes.io/ttl: '0', mine: kept}}}
