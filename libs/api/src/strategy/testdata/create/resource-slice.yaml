apiVersion: resource.k8s.io/v1
resource: resourceslices
base:
  metadata: { name: s }
  spec: { driver: gpu.example.com, nodeName: node-1, pool: { name: node-1, resourceSliceCount: 1 }, devices: [{ name: gpu-0, attributes: { model: { string: a100 } } }] }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: one place
    patch: { spec: { allNodes: true } }
    errors:
      - 'spec: Invalid value: "{`nodeName`, `allNodes`}": exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required, but multiple fields are set'
  - name: no place
    patch: { spec: { nodeName: null } }
    errors:
      - 'spec: Required value: exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required'
  - name: a pool
    patch: { spec: { pool: { name: '', resourceSliceCount: 0, generation: -1 } } }
    errors:
      - 'spec.pool.name: Required value'
      - 'spec.pool.resourceSliceCount: Invalid value: 0: must be greater than zero'
      - 'spec.pool.generation: Invalid value: -1: must be greater than or equal to zero'
  - name: devices
    patch: { spec: { devices: [{ name: A }, { name: b, attributes: { x y: { bool: true, int: 1 }, ok: {}, v: { version: one } }, taints: [{ key: '', effect: Far }] }, { name: b }] } }
    errors:
      - "spec.devices[0].name: Invalid value: \"A\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
      - "spec.devices[1].attributes: Invalid value: \"x y\": a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')"
      - 'spec.devices[1].attributes[x y]: Invalid value: {"IntValue":1,"BoolValue":true,"StringValue":null,"VersionValue":null,"IntValues":null,"BoolValues":null,"StringValues":null,"VersionValues":null}: exactly one value must be specified'
      - 'spec.devices[1].attributes[ok]: Invalid value: "": exactly one value must be specified'
      - 'spec.devices[1].attributes[v].version: Invalid value: "one": must be a string compatible with semver.org spec 2.0.0'
      - 'spec.devices[1].taints[0].key: Invalid value: "": name part must be non-empty'
      - "spec.devices[1].taints[0].key: Invalid value: \"\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'spec.devices[1].taints[0].effect: Unsupported value: "Far": supported values: "NoExecute", "NoSchedule", "None"'
      - 'spec.devices[2]: Duplicate value: "b"'
