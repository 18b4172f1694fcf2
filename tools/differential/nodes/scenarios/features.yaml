# What sound charts do. README.md explains the fields.
http probes:
  app:
    readinessProbe: {httpGet: {port: http}}
    livenessProbe: {httpGet: {port: $port}}
tcp probes:
  app:
    startupProbe: {tcpSocket: {port: http}}
    readinessProbe: {tcpSocket: {port: $port}}
environment:
  app:
    envFrom: [{configMapRef: {name: settings}}]
    env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}]
  first: test "$MODE-$PASSWORD" = fast-pw
mounted settings:
  volume: {name: settings, configMap: {name: settings}}
  first: cat /settings/MODE
prepared file:
  volume: {name: staged, emptyDir: {}}
  init: {name: prepare, run: echo ready > /staged/state}
  first: cat /staged/state
sidecar:
  init: {name: proxy, restartPolicy: Always, run: "trap 'exit 0' TERM; sleep 9999 & wait"}
limits:
  app: {resources: {requests: {cpu: 1m, memory: 8Mi}, limits: {memory: 64Mi}}}
hardened:
  app: {securityContext: {allowPrivilegeEscalation: false, seccompProfile: {type: RuntimeDefault}}}
preStop sleep:
  app: {lifecycle: {preStop: {sleep: {seconds: 1}}}}
headless:
  service: {clusterIP: None, ports: [{port: $port}]}
  port: $port
full name:
  host: web.$ns.svc.cluster.local
