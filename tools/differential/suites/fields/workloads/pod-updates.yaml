name: resize
steps:
  - path: pods
    verb: create
    store: true
    bodies:
      burstable:
        metadata: {name: a}
        spec:
          initContainers:
            - {name: init, image: a, resources: {requests: {cpu: 100m}}}
            - {name: sidecar, image: a, restartPolicy: Always, resources: {requests: {cpu: 100m}}}
          containers:
            - {name: app, image: a, resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 128Mi}}}
            - {name: logs, image: a}
      best effort: {metadata: {name: b}, spec: {containers: &app [{name: app, image: a}]}}
      pod-level: {metadata: {name: c}, spec: {containers: *app, resources: {limits: {cpu: '1'}}}}
      windows: {metadata: {name: d}, spec: {containers: *app, os: {name: windows}}}
      claims:
        metadata: {name: e}
        spec:
          containers: [{name: app, image: a, resources: {requests: {cpu: 100m}, claims: [{name: gpu}]}}]
          resourceClaims: [{name: gpu, resourceClaimName: gpu}]
  - path: pods/a/resize
    verb: strategic
    bodies:
      more CPU: &more {spec: {containers: [{name: app, resources: {requests: {cpu: 200m}}}]}}
      lower limit: {spec: {containers: [{name: app, resources: {limits: {memory: 100Mi}}}]}}
      limit below request: {spec: {containers: [{name: app, resources: {limits: {memory: 1Mi}}}]}}
      first limit: {spec: {containers: [{name: logs, resources: {limits: {memory: 1Gi}}}]}}
      removed: {spec: {containers: [{name: app, resources: null}]}}
      storage: {spec: {containers: [{name: app, resources: {requests: {ephemeral-storage: 1Gi}}}]}}
      policy: {spec: {containers: [{name: app, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}]}}
      image and labels: {metadata: {labels: {a: b}}, spec: {containers: [{name: app, image: b}]}}
      unknown container: {spec: {containers: [{name: ap, resources: {requests: {cpu: 200m}}}]}}
      init container: {spec: {initContainers: [{name: init, resources: {requests: {cpu: 200m}}}]}}
      sidecar: {spec: {initContainers: [{name: sidecar, resources: {requests: {cpu: 200m}}}]}}
      sidecar storage: {spec: {initContainers: [{name: sidecar, resources: {requests: {ephemeral-storage: 1Gi}}}]}}
      no init containers: {spec: {initContainers: null}}
      added pod-level: {spec: {resources: {limits: {cpu: '2'}}}}
  - {path: pods/a/resize, verb: json, bodies: {reordered: [{op: move, from: /spec/containers/1, path: /spec/containers/0}]}}
  - {path: pods/a, verb: strategic, bodies: {without the subresource: *more}}
  - {path: pods/b/resize, verb: strategic, bodies: {other QoS class: *more}}
  - {path: pods/c/resize, verb: strategic, bodies: {with pod-level resources: *more}}
  - {path: pods/d/resize, verb: strategic, bodies: {on windows: *more}}
  - {path: pods/e/resize, verb: strategic, bodies: {with claims: *more}}
  - path: pods/a/status
    verb: merge
    store: true
    bodies: {running: {status: {containerStatuses: [{name: app, state: {running: {}}}]}}}
  - {path: pods/a/resize, verb: strategic, bodies: {old kubelet: *more}}
---
name: ephemeral containers
steps:
  - path: pods
    verb: create
    store: true
    bodies:
      pod: {metadata: {name: a}, spec: {containers: &app [{name: app, image: a}], volumes: [{name: data}]}}
      mirror: {metadata: {name: b, annotations: {kubernetes.io/config.mirror: x}}, spec: {nodeName: a, containers: *app}}
  - path: pods/a/ephemeralcontainers
    verb: strategic
    store: true
    bodies:
      added: &debug {metadata: {labels: {a: b}}, spec: {ephemeralContainers: [{name: debug, image: a, targetContainerName: app}]}}
  - path: pods/a/ephemeralcontainers
    verb: strategic
    bodies:
      changed: {spec: {ephemeralContainers: [{name: debug, image: b, tty: true}]}}
      removed: {spec: {ephemeralContainers: null}}
      taken name: {spec: {ephemeralContainers: [{name: app, image: ' a'}]}}
      unknown target: &second {spec: {ephemeralContainers: [{name: b, image: a, targetContainerName: debug}]}}
      ports and resources: {spec: {ephemeralContainers: [{name: b, image: a, ports: [{containerPort: 80}], resources: {limits: {cpu: '1'}}}]}}
      empty lifecycle: {spec: {ephemeralContainers: [{name: b, image: a, lifecycle: {}}]}}
      restart policy: {spec: {ephemeralContainers: [{name: b, image: a, restartPolicy: Always}]}}
      subPath: {spec: {ephemeralContainers: [{name: b, image: a, volumeMounts: [{name: data, mountPath: /a, subPath: a}]}]}}
  - {path: pods/a, verb: strategic, bodies: {without the subresource: *second}}
  - {path: pods/b/ephemeralcontainers, verb: strategic, bodies: {static pod: *debug}}
---
name: gated pod
steps:
  - path: pods/a
    verb: apply
    store: true
    bodies:
      applied: &pod
        apiVersion: v1
        kind: Pod
        metadata: {name: a}
        spec: {containers: [{name: app, image: a}], schedulingGates: [{name: quota}], nodeSelector: {disk: ssd}}
      applied again: *pod
  - path: pods/a
    verb: merge
    bodies:
      narrowed: {spec: {nodeSelector: {zone: a}, schedulingGates: null}}
      widened: {spec: {nodeSelector: null}}
      negative deadline: {spec: {activeDeadlineSeconds: -1}}
  - path: pods/a/status
    verb: merge
    bodies:
      negative generation: {status: {observedGeneration: -1}}
      invalid condition: {status: {conditions: [{type: not ready, observedGeneration: -1}]}}
      two IPv4 addresses: {status: {podIPs: [{ip: 10.0.0.1}, {ip: 10.0.0.1}]}}
      leading zeros: {status: {podIP: 010.0.0.1}}
