# What docs/conformance.md says beside the tests. `missing`: the first entry whose `names` a name begins with gives the reason.
partly:
  '[sig-api-machinery] Aggregator Should be able to support the 1.17 Sample API Server using the current Aggregator [LinuxOnly]': the sample API server runs beside the cluster behind a service of type ExternalName, not in a pod, and asks nobody for authorization
  '[sig-cli] Kubectl client Guestbook application should create and stop a working application': deployments, pods, services and endpoints; the simulated containers serve no guestbook that could be read and written over HTTP
  '[sig-cli] Kubectl client Update Demo should create and stop a replication controller': "the simulated containers serve no data.json that could be read through the API's proxy"
  '[sig-cli] Kubectl client Update Demo should scale a replication controller': "the simulated containers serve no data.json that could be read through the API's proxy"
  '[sig-apps] ReplicaSet should serve a basic image on each replica with a public image': each replica runs and gives its log; simulated containers serve no hostname over HTTP
  '[sig-apps] ReplicationController should serve a basic image on each replica with a public image': each replica runs; simulated containers serve no hostname over HTTP
  '[sig-auth] ServiceAccounts ServiceAccountIssuerDiscovery should support OIDC discovery of service account issuer': "the test itself checks the pod's token against the endpoints, as the administrator, not a program in the pod"
  '[sig-network] Services should be able to change the type from ClusterIP to ExternalName': what the API makes of the service; no names are resolved, no connections made
  '[sig-network] Services should be able to change the type from ExternalName to ClusterIP': what the API makes of the service; no names are resolved, no connections made
  '[sig-network] Services should be able to change the type from ExternalName to NodePort': what the API makes of the service; no names are resolved, no connections made
  '[sig-network] Services should be able to change the type from NodePort to ExternalName': what the API makes of the service; no names are resolved, no connections made
  '[sig-network] Services should serve a basic endpoint from pods': the endpoints at each step; no connections are made
  '[sig-network] Services should serve multiport endpoints from pods': the endpoints at each step; no connections are made
  '[sig-network] Services should serve endpoints on same port and different protocols': the endpoints at each step; no connections are made
missing:
  - names: '[sig-node] Pod InPlace Resize'
    reason: the API resizes pods; the kubelet does not resize their running containers yet
  - names: '[sig-node] Probing container'
    reason: probes are tested on simulated nodes in test/node, not under these names yet
  - names: '[sig-node]'
    reason: looks at programs in containers; the nodes of these tests are simulated, and the name is not written yet
  - names: '[sig-storage]'
    reason: looks at files in containers; the nodes of these tests are simulated, and the name is not written yet
  - names: '[sig-network] DNS'
    reason: needs programs in pods that ask; the records are tested in test/network, not under these names
  - names: '[sig-network] Proxy'
    reason: needs HTTP servers in containers; the nodes of these tests are simulated
  - names: '[sig-network] Service endpoints latency'
    reason: not written yet
  - names: '[sig-network]'
    reason: needs packets between pods through kube-proxy; the nodes of these tests are simulated
  - names: '[sig-api-machinery]'
    reason: not written yet
