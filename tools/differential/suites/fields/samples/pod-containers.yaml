apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
    - name: web
      image: example.org/web:1
      imagePullPolicy: IfNotPresent
      command: [serve]
      args: [--verbose]
      workingDir: /srv
      terminationMessagePath: /tmp/exit
      terminationMessagePolicy: FallbackToLogsOnError
      ports:
        - {name: http, containerPort: 8080, hostPort: 8080, hostIP: 192.0.2.1, protocol: TCP}
        - {name: stats, containerPort: 8125, protocol: UDP}
      livenessProbe:
        httpGet: {path: /live, port: http, scheme: HTTPS, httpHeaders: [{name: X-Probe, value: live}]}
        initialDelaySeconds: 5
        timeoutSeconds: 2
        periodSeconds: 20
        successThreshold: 1
        failureThreshold: 4
        terminationGracePeriodSeconds: 10
      readinessProbe: {tcpSocket: {port: 8080}, successThreshold: 2}
      startupProbe: {grpc: {port: 9090, service: web}}
      lifecycle: {postStart: {exec: {command: [warm]}}, preStop: {sleep: {seconds: 5}}}
  restartPolicy: Always
  terminationGracePeriodSeconds: 20
  nodeName: node-1
  imagePullSecrets: [{name: registry}]
  readinessGates: [{conditionType: example.org/registered}]
status:
  observedGeneration: 1
  phase: Running
  qosClass: BestEffort
  startTime: '2020-01-01T00:00:00Z'
  hostIP: 192.0.2.1
  hostIPs: [{ip: 192.0.2.1}, {ip: '2001:db8::1'}]
  podIP: 10.244.0.5
  podIPs: [{ip: 10.244.0.5}, {ip: 'fd00::5'}]
  conditions:
    - {type: Ready, status: 'True', observedGeneration: 1, lastTransitionTime: '2020-01-01T00:00:10Z'}
    - {type: example.org/registered, status: 'True', reason: Registered, message: in the pool}
  containerStatuses:
    - name: web
      image: example.org/web:1
      imageID: example.org/web@sha256:ab
      containerID: containerd://1
      ready: true
      started: true
      restartCount: 1
      state: {running: {startedAt: '2020-01-01T00:00:05Z'}}
      lastState: {terminated: {exitCode: 1, reason: Error, finishedAt: '2020-01-01T00:00:04Z'}}
      user: {linux: {uid: 1000, gid: 1000, supplementalGroups: [2000]}}
---
apiVersion: v1
kind: Pod
metadata: {name: environment}
spec:
  initContainers:
    - {name: migrate, image: 'migrate:1'}
    - name: proxy
      image: proxy
      restartPolicy: Always
      readinessProbe: {exec: {command: [ready]}}
      lifecycle: {preStop: {httpGet: {path: /drain, port: 15000}}}
  containers:
    - name: task
      image: task:1
      env:
        - {name: MODE, value: fast}
        - {name: POD, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}
        - {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
        - {name: MEMORY, valueFrom: {resourceFieldRef: {containerName: task, resource: limits.memory, divisor: 1Mi}}}
        - {name: LEVEL, valueFrom: {configMapKeyRef: {name: settings, key: level, optional: true}}}
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: database, key: password}}}
      envFrom: [{prefix: APP_, configMapRef: {name: settings}}, {secretRef: {name: database, optional: false}}]
  restartPolicy: Never
  activeDeadlineSeconds: 600
  enableServiceLinks: false
status:
  phase: Failed
  initContainerStatuses:
    - {name: migrate, image: 'migrate:1', imageID: a, ready: true, restartCount: 0, state: {terminated: {exitCode: 0}}}
    - {name: proxy, image: proxy, imageID: b, ready: false, restartCount: 0, state: {waiting: {reason: PodInitializing}}}
  containerStatuses:
    - {name: task, image: 'task:1', imageID: c, ready: false, restartCount: 0, state: {terminated: {exitCode: 2}}}
---
apiVersion: v1
kind: Pod
metadata: {name: resources}
spec:
  containers:
    - name: train
      image: train:1
      resources:
        requests: {cpu: 500m, memory: 128Mi, ephemeral-storage: 1Gi, hugepages-2Mi: 4Mi, example.org/gpu: '1'}
        limits: {cpu: '1', memory: 256Mi, hugepages-2Mi: 4Mi, example.org/gpu: '1'}
        claims: [{name: gpu, request: large}, {name: nic}]
      resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}, {resourceName: memory, restartPolicy: RestartContainer}]
  resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}, {name: nic, resourceClaimName: nic}]
status:
  phase: Pending
  nominatedNodeName: node-2
  resourceClaimStatuses: [{name: gpu, resourceClaimName: resources-gpu}]
  containerStatuses:
    - name: train
      image: train:1
      imageID: a
      ready: false
      restartCount: 0
      allocatedResources: {cpu: 500m}
      resources: {requests: {cpu: 500m}, limits: {cpu: '1'}}
---
apiVersion: v1
kind: Pod
metadata: {name: shared-resources}
spec:
  resources: {requests: {cpu: '1', memory: 256Mi}, limits: {cpu: '2', memory: 512Mi}}
  containers:
    - {name: app, image: 'app:1', resources: {requests: {cpu: 200m}, limits: {memory: 128Mi}}}
    - {name: logs, image: 'logs:1', stdin: true, tty: true}
