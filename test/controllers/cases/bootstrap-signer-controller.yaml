signs with a token while that exists:
  - create ConfigMap/cluster-info: &info {metadata: {namespace: kube-public}, data: {kubeconfig: whom to trust}}
  - create Secret/bootstrap-token-abcdef: &token
      metadata: {namespace: kube-system}
      type: bootstrap.kubernetes.io/token
      stringData: {token-id: abcdef, token-secret: 0123456789abcdef, usage-bootstrap-signing: 'true'}
  - expect ConfigMap/cluster-info: {data: {jws-kubeconfig-abcdef: '/^eyJhbGciOiJIUzI1NiIsImtpZCI6ImFiY2RlZiJ9\.\..{43}$/'}}
  - delete Secret/bootstrap-token-abcdef:
  - expect ConfigMap/cluster-info: &unsigned {data: {jws-kubeconfig-abcdef: null}}
does not sign with a token for other uses:
  - create ConfigMap/cluster-info: *info
  - create Secret/bootstrap-token-abcdef: *token
  - patch Secret/bootstrap-token-abcdef: {stringData: {usage-bootstrap-signing: 'false'}}
  - expect ConfigMap/cluster-info: *unsigned
does not sign with an expired token:
  - create ConfigMap/cluster-info: *info
  - create Secret/bootstrap-token-abcdef: *token
  - patch Secret/bootstrap-token-abcdef: {stringData: {expiration: $time(-5)}}
  - expect ConfigMap/cluster-info: *unsigned
