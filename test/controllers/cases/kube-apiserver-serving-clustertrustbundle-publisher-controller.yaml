publishes the authority under a name from its digest:
  - expect ClusterTrustBundle: &published
      - metadata: {name: '/^kubernetes.io:kube-apiserver-serving:[0-9a-f]{24}$/'}
        spec: {signerName: kubernetes.io/kube-apiserver-serving, trustBundle: /BEGIN CERTIFICATE/}
publishes it again when it is deleted:
  - delete ClusterTrustBundle:
  - expect ClusterTrustBundle: *published
leaves labels alone, by which pods choose bundles:
  - patch ClusterTrustBundle: {metadata: {labels: {use: live}}}
  - expect ClusterTrustBundle?use: *published
