apiVersion: v1
resource: pods
base:
  metadata: { name: web, namespace: default }
  spec:
    containers:
      - { name: web, image: 'nginx:1.27', ports: [{ containerPort: 80, name: http }] }
cases:
  - name: a plain pod is fine
    patch: {}
    errors: []
  - name: containers are required
    patch: { spec: { containers: null } }
    errors: ['spec.containers: Required value']
  - name: names of objects
    patch: { metadata: { name: Web_1 } }
    errors:
      - "metadata.name: Invalid value: \"Web_1\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  - name: a name or a base for one
    patch: { metadata: { name: null } }
    errors: ['metadata.name: Required value: name or generateName is required']
  - name: a generated name
    patch: { metadata: { name: null, generateName: web- } }
    errors: []
  - name: name and image of containers
    patch: { spec: { containers: [{ name: Bad, image: '' }] } }
    errors:
      - "spec.containers[0].name: Invalid value: \"Bad\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
      - 'spec.containers[0].image: Required value'
  - name: containers share no name
    patch: { spec: { containers: [{ name: a, image: x }, { name: a, image: x }] } }
    errors: ['spec.containers[1].name: Duplicate value: "a"']
  - name: ports
    patch:
      spec:
        containers:
          - name: a
            image: x
            ports: [{ containerPort: 70000 }, { containerPort: 80, protocol: HTTP }, { containerPort: 81, name: an-all-too-long-name }]
    errors:
      - 'spec.containers[0].ports[0].containerPort: Invalid value: 70000: must be between 1 and 65535, inclusive'
      - 'spec.containers[0].ports[1].protocol: Unsupported value: "HTTP": supported values: "SCTP", "TCP", "UDP"'
      - 'spec.containers[0].ports[2].name: Invalid value: "an-all-too-long-name": must be no more than 15 characters'
  - name: volumes and mounts
    patch:
      spec:
        volumes: [{ name: v, configMap: {} }, { name: v, emptyDir: {}, secret: { secretName: s } }]
        containers: [{ name: a, image: x, volumeMounts: [{ name: w, mountPath: /a }, { name: v, mountPath: /a }] }]
    errors:
      - 'spec.volumes[0].configMap.name: Required value'
      - 'spec.volumes[1].secret: Forbidden: may not specify more than 1 volume type'
      - 'spec.containers[0].volumeMounts[0].name: Not found: "w"'
      - 'spec.containers[0].volumeMounts[1].name: Not found: "v"'
      - 'spec.containers[0].volumeMounts[1].mountPath: Invalid value: "/a": must be unique'
  - name: probes
    patch:
      spec:
        containers:
          - name: a
            image: x
            livenessProbe: { httpGet: { port: 0 }, successThreshold: 2 }
            readinessProbe: {}
    errors:
      - 'spec.containers[0].livenessProbe.httpGet.port: Invalid value: 0: must be between 1 and 65535, inclusive'
      - 'spec.containers[0].livenessProbe.successThreshold: Invalid value: 2: must be 1'
      - 'spec.containers[0].readinessProbe: Required value: must specify a handler type'
  - name: requests above limits
    patch: { spec: { containers: [{ name: a, image: x, resources: { requests: { cpu: '2' }, limits: { cpu: '1' } } }] } }
    errors: ['spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1']
  - name: policies
    patch: { spec: { restartPolicy: Sometimes } }
    errors: ['spec.restartPolicy: Unsupported value: "Sometimes": supported values: "Always", "OnFailure", "Never"']
  - name: labels
    patch: { metadata: { labels: { 'a/b/c': x } } }
    errors:
      - "metadata.labels: Invalid value: \"a/b/c\": a valid label key must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]') with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')"
  - name: finalizers
    patch: { metadata: { finalizers: [mine] } }
    errors: ['metadata.finalizers[0]: Invalid value: "mine": name is neither a standard finalizer name nor is it fully qualified']
