publishes the authority, and again when it is deleted:
  - delete ConfigMap/kube-root-ca.crt:
  - expect ConfigMap/kube-root-ca.crt: &published
      metadata: {annotations: {kubernetes.io/description: /^Contains a CA bundle/}}
      data: {ca.crt: /BEGIN CERTIFICATE/, more: null}
undoes a change of the data:
  - patch ConfigMap/kube-root-ca.crt: {data: {ca.crt: mine, more: mine}}
  - expect ConfigMap/kube-root-ca.crt: *published
puts the description back:
  - patch ConfigMap/kube-root-ca.crt: {metadata: {annotations: null}}
  - expect ConfigMap/kube-root-ca.crt: *published
publishes nothing in a namespace that is being deleted:
  - delete Namespace/$ns:
  - delete ConfigMap/kube-root-ca.crt:
  - expect ConfigMap: 0
