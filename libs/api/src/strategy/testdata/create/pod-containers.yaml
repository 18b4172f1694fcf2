apiVersion: v1
resource: pods
base:
  metadata: { name: web, namespace: default }
  spec: { containers: [{ name: web, image: x }] }
cases:
  - name: images without blanks
    patch: { spec: { containers: [{ name: web, image: ' x' }] } }
    errors: ['spec.containers[0].image: Invalid value: " x": must not have leading or trailing whitespace']
  - name: a sidecar may have probes
    patch: { spec: { initContainers: [{ name: a, image: x, restartPolicy: Always, readinessProbe: { tcpSocket: { port: 80 } } }] } }
    errors: []
  - name: an init container that ends may not
    patch: { spec: { initContainers: [{ name: web, image: x, readinessProbe: { tcpSocket: { port: 80 } }, lifecycle: {} }] } }
    errors:
      - 'spec.initContainers[0].name: Duplicate value: "web"'
      - 'spec.initContainers[0].lifecycle: Forbidden: may not be set for init containers without restartPolicy=Always'
      - 'spec.initContainers[0].readinessProbe: Forbidden: may not be set for init containers without restartPolicy=Always'
  - name: restart rules need a policy, an action and exit codes
    patch: { spec: { containers: [{ name: web, image: x, restartPolicyRules: [{ action: Stop }] }] } }
    errors:
      - 'spec.containers[0].restartPolicy: Required value: must specify restartPolicy when restart rules are used'
      - 'spec.containers[0].restartPolicyRules[0].action: Unsupported value: "Stop": supported values: "Restart", "RestartAllContainers"'
      - 'spec.containers[0].restartPolicyRules[0].exitCodes: Required value: must be specified'
  - name: ephemeral containers come later
    patch: { spec: { ephemeralContainers: [{ name: debug, image: x, ports: [{ containerPort: 80 }], targetContainerName: none }] } }
    errors:
      - 'spec.ephemeralContainers[0].targetContainerName: Not found: "none"'
      - 'spec.ephemeralContainers[0].ports: Forbidden: cannot be set for an Ephemeral Container'
      - 'spec.ephemeralContainers: Forbidden: cannot be set on create'
  - name: ports on the host's network are the host's
    patch: { spec: { hostNetwork: true, containers: [{ name: web, image: x, ports: [{ containerPort: 80, hostPort: 81 }] }] } }
    errors: ['spec.containers[0].ports[0].hostPort: Invalid value: 81: must match `containerPort` when `hostNetwork` is true']
  - name: two containers share no port of the host
    patch:
      spec:
        containers:
          - { name: a, image: x, ports: [{ containerPort: 80, hostPort: 80 }] }
          - { name: b, image: x, ports: [{ containerPort: 81, hostPort: 80 }] }
    errors: ['spec.containers[1].ports[0].hostPort: Duplicate value: "TCP//80"']
  - name: hooks
    patch:
      spec:
        containers:
          - name: web
            image: x
            lifecycle:
              preStop: { sleep: { seconds: 31 } }
              postStart: { exec: {}, httpGet: { port: 80, httpHeaders: [{ name: 'a b', value: c }] } }
              stopSignal: SIGUSR1
    errors:
      - 'spec.containers[0].lifecycle.postStart.exec.command: Required value'
      - 'spec.containers[0].lifecycle.postStart.httpGet: Forbidden: may not specify more than 1 handler type'
      - 'spec.containers[0].lifecycle.preStop.sleep: Invalid value: 31: must be non-negative and less than terminationGracePeriodSeconds (30)'
      - 'spec.containers[0].lifecycle.stopSignal: Forbidden: may not be set for containers with empty `spec.os.name`'
  - name: variables
    patch:
      spec:
        containers:
          - name: web
            image: x
            env:
              - { name: a=b }
              - { name: a, value: x, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
              - { name: b, valueFrom: { fieldRef: { fieldPath: spec.node } } }
              - { name: c, valueFrom: { fieldRef: { fieldPath: status.phase } } }
              - { name: d, valueFrom: { fieldRef: { fieldPath: "metadata.labels['-a']" } } }
              - { name: e, valueFrom: { resourceFieldRef: { resource: limits.disk } } }
              - { name: f, valueFrom: { resourceFieldRef: { resource: limits.cpu, divisor: 2m } } }
              - { name: g, valueFrom: { configMapKeyRef: { name: c, key: '..' } } }
              - { name: h, valueFrom: { fileKeyRef: { volumeName: v, path: ../f, key: K } } }
            envFrom: [{ prefix: p }]
    errors:
      - "spec.containers[0].env[0].name: Invalid value: \"a=b\": a valid environment variable name must consist only of printable ASCII characters other than '='"
      - 'spec.containers[0].env[1].valueFrom: Invalid value: "": may not be specified when `value` is not empty'
      - 'spec.containers[0].env[2].valueFrom.fieldRef.fieldPath: Invalid value: "spec.node": error converting fieldPath: field label not supported: spec.node'
      - 'spec.containers[0].env[3].valueFrom.fieldRef.fieldPath: Unsupported value: "status.phase": supported values: "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs"'
      - "spec.containers[0].env[4].valueFrom.fieldRef: Invalid value: \"-a\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'spec.containers[0].env[5].valueFrom.resourceFieldRef.resource: Unsupported value: "limits.disk": supported values: "limits.cpu", "limits.ephemeral-storage", "limits.memory", "requests.cpu", "requests.ephemeral-storage", "requests.memory"'
      - "spec.containers[0].env[6].valueFrom.resourceFieldRef.divisor: Invalid value: \"limits.cpu\": only divisor's values 1m and 1 are supported with the cpu resource"
      - "spec.containers[0].env[7].valueFrom.configMapKeyRef.key: Invalid value: \"..\": must not be '..'"
      - "spec.containers[0].env[8].valueFrom.fileKeyRef.path: Invalid value: \"../f\": must not contain '..'"
      - 'spec.containers[0].envFrom: Invalid value: "": must specify one of: `configMapRef` or `secretRef`'
      - 'spec.containers[0].env[8].valueFrom.fileKeyRef.volumeName: Not found: "v"'
  - name: mounts
    patch:
      spec:
        volumes: [{ name: v, emptyDir: {} }, { name: c, persistentVolumeClaim: { claimName: c } }]
        containers:
          - name: web
            image: x
            volumeMounts:
              - { name: v, mountPath: /a, subPath: /b }
              - { name: v, mountPath: /b, mountPropagation: Bidirectional }
              - { name: v, mountPath: /c, recursiveReadOnly: Enabled }
            volumeDevices: [{ name: v, devicePath: /dev/a }, { name: c, devicePath: /a }]
    errors:
      - 'spec.containers[0].volumeMounts[0].name: Invalid value: "v": must not already exist in volumeDevices'
      - 'spec.containers[0].volumeMounts[0].mountPath: Invalid value: "/a": must not already exist as a path in volumeDevices'
      - 'spec.containers[0].volumeMounts.subPath: Invalid value: "/b": must be a relative path'
      - 'spec.containers[0].volumeMounts[1].name: Invalid value: "v": must not already exist in volumeDevices'
      - 'spec.containers[0].volumeMounts.mountPropagation: Forbidden: Bidirectional mount propagation is available only to privileged containers'
      - 'spec.containers[0].volumeMounts[2].name: Invalid value: "v": must not already exist in volumeDevices'
      - 'spec.containers[0].volumeMounts.recursiveReadOnly: Forbidden: may only be specified when readOnly is true'
      - 'spec.containers[0].volumeDevices[0].name: Invalid value: "v": can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode'
      - 'spec.containers[0].volumeDevices[0].name: Invalid value: "v": must not already exist in volumeMounts'
      - 'spec.containers[0].volumeDevices[1].devicePath: Invalid value: "/a": must not already exist as a path in volumeMounts'
  - name: resources
    patch:
      spec:
        containers:
          - name: web
            image: x
            resources:
              limits: { foo: '1', cpu: '-1', example.com/gpu: '1500m', hugepages-2Mi: 3Mi }
              requests: { example.com/gpu: '1', hugepages-2Mi: 3Mi }
              claims: [{ name: c }]
    errors:
      - 'spec.containers[0].resources.limits[foo]: Invalid value: "foo": must be a standard resource type or fully qualified'
      - 'spec.containers[0].resources.limits[foo]: Invalid value: "foo": must be a standard resource for containers'
      - 'spec.containers[0].resources.limits[cpu]: Invalid value: "-1": must be greater than or equal to 0'
      - 'spec.containers[0].resources.limits[example.com/gpu]: Invalid value: "1500m": must be an integer'
      - 'spec.containers[0].resources.limits[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi'
      - 'spec.containers[0].resources.requests[foo]: Invalid value: "foo": must be a standard resource type or fully qualified'
      - 'spec.containers[0].resources.requests[foo]: Invalid value: "foo": must be a standard resource for containers'
      - 'spec.containers[0].resources.requests[cpu]: Invalid value: "-1": must be greater than or equal to 0'
      - 'spec.containers[0].resources.requests: Invalid value: "1": must be equal to example.com/gpu limit of 1500m'
      - 'spec.containers[0].resources.requests[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi'
      - 'spec.containers[0].resources.claims[0]: Not found: "c": must be one of the names in pod.spec.resourceClaims which is empty'
  - name: resources of the pod cover those of its containers
    patch:
      spec:
        resources: { requests: { cpu: '1' }, limits: { cpu: '1', example.com/gpu: '1' } }
        containers:
          - { name: a, image: x, resources: { requests: { cpu: '1' }, limits: { cpu: '2' } } }
          - { name: b, image: x, resources: { requests: { cpu: '1' } } }
    errors:
      - 'spec.resources.limits[example.com/gpu]: Unsupported value: "example.com/gpu": supported values: "cpu", "hugepages-", "memory"'
      - 'spec.resources.requests[cpu]: Invalid value: "1": must be greater than or equal to aggregate container requests of 2'
      - 'spec.resources.containers[0][cpu].limits: Invalid value: "2": must be less than or equal to pod limits of 1'
  - name: resize policies
    patch: { spec: { restartPolicy: Never, containers: [{ name: web, image: x, resizePolicy: [{ resourceName: cpu, restartPolicy: RestartContainer }, { resourceName: disk, restartPolicy: NotRequired }] }] } }
    errors:
      - "spec.containers[0].resizePolicy: Invalid value: \"RestartContainer\": must be 'NotRequired' when pod `restartPolicy` is 'Never'"
      - 'spec.containers[0].resizePolicy: Unsupported value: "disk": supported values: "cpu", "memory"'
