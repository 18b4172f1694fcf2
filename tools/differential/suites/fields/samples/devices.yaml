apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: fpga}
spec:
  selectors: [{cel: {expression: device.driver == "fpga.example.org"}}]
  config: [{opaque: {driver: fpga.example.org, parameters: {clock: fast}}}]
cases:
  - {path: spec.selectors.0.cel.expression, value: 'device.driver'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes["a"].on'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes["a"].model.matches("^x.*")'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes["a"]["model"].lowerAscii().contains("x")'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes["a"].model == device.attributes["b"].model'}
  - {path: spec.selectors.0.cel.expression, value: 'cel.bind(a, device.attributes["a"], a.model.contains("x"))'}
  - {path: spec.selectors.0.cel.expression, value: 'device.capacity["a"].memory.compareTo(quantity("1Gi")) > 0'}
  - {path: spec.selectors.0.cel.expression, value: 'device.capacity["a"].memory == quantity("1Gi")'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes["a"].v.isGreaterThan(semver("1.0.0"))'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes["a"].?model.orValue("").contains("x")'}
  - {path: spec.selectors.0.cel.expression, value: 'device.attributes.all(d, device.attributes[d].all(n, n.contains(d)))'}
  - {path: spec.selectors.0.cel.expression, value: 'device.capacity.all(a, device.capacity.all(b, device.capacity.all(c, device.capacity.all(d, a == d))))'}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: encoder}
spec:
  devices:
    requests:
      - name: main
        exactly:
          deviceClassName: fpga
          allocationMode: ExactCount
          count: 2
          selectors: [{cel: {expression: 'device.attributes["fpga.example.org"].cells > 100'}}]
      - name: spare
        firstAvailable:
          - {name: large, deviceClassName: fpga, allocationMode: All}
          - {name: small, deviceClassName: fpga, count: 1}
    constraints: [{requests: [main, spare/large], matchAttribute: fpga.example.org/bus}]
    config: [{requests: [main], opaque: {driver: fpga.example.org, parameters: {clock: slow}}}]
status:
  allocation:
    devices:
      results: [{request: main, driver: fpga.example.org, pool: rack-7, device: slot-0}]
      config: [{source: FromClaim, requests: [main], opaque: {driver: fpga.example.org, parameters: {clock: slow}}}]
    nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [rack-7]}]}]}
  reservedFor: [{resource: pods, name: encoder, uid: encoder-1}]
  devices:
    - driver: fpga.example.org
      pool: rack-7
      device: slot-0
      data: {firmware: two}
      networkData: {interfaceName: net1, ips: [192.0.2.5/24], hardwareAddress: "02:00:00:00:00:05"}
      conditions:
        - {type: Ready, status: "True", reason: Flashed, message: done, lastTransitionTime: "2020-03-01T10:00:00Z"}
cases:
  - {path: metadata.annotations, value: {a: b}}
  - {path: metadata.finalizers, value: [example.org/hold]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: encoder}
spec:
  metadata: {labels: {app: encoder}, annotations: {example.org/owner: video}}
  spec:
    devices: {requests: [{name: main, exactly: {deviceClassName: fpga}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: rack-7}
spec:
  driver: fpga.example.org
  nodeName: rack-7
  pool: {name: rack-7, generation: 3, resourceSliceCount: 1}
  devices:
    - name: slot-0
      attributes:
        cells: {int: 400}
        cooled: {bool: true}
        fpga.example.org/bus: {string: pci0}
        firmware: {version: 2.1.0}
      capacity: {memory: {value: 8Gi}}
cases:
  - {path: spec.devices, value: null}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: fabric}
spec:
  driver: fpga.example.org
  nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: example.org/rack, operator: In, values: [r7]}]}]}
  pool: {name: north/fabric, generation: 1, resourceSliceCount: 2}
  devices: [{name: link-0}]
