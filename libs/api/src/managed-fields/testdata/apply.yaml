- name: an apply creates the object and owns what it names, not the defaults
  steps:
    - manager: alice
      apply: &web
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, labels: { app: web } }
        spec:
          replicas: 2
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: c, image: 'c:1', ports: [{ containerPort: 80 }] }] }
      object: { spec: { replicas: 2, strategy: { type: RollingUpdate } } }
      managers:
        alice Apply apps/v1 2026-01-01T00:00:00Z: &webFields
          f:metadata: { f:labels: { 'f:app': {} } }
          f:spec:
            f:replicas: {}
            f:selector: {}
            f:template:
              f:metadata: { f:labels: { 'f:app': {} } }
              f:spec:
                f:containers:
                  'k:{"name":"c"}':
                    .: {}
                    f:image: {}
                    f:name: {}
                    f:ports: { 'k:{"containerPort":80,"protocol":"TCP"}': { .: {}, f:containerPort: {} } }
    - manager: alice
      at: '2026-01-01T00:01:00Z'
      apply: *web
      managers: { alice Apply apps/v1 2026-01-01T00:00:00Z: *webFields }
    - manager: bob
      at: '2026-01-01T00:02:00Z'
      apply: { apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 3 } }
      conflict: 'Apply failed with 1 conflict: conflict with "alice": .spec.replicas'
      causes: [{ reason: FieldManagerConflict, message: conflict with "alice", field: .spec.replicas }]
    - manager: bob
      at: '2026-01-01T00:02:00Z'
      apply:
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, labels: { app: other } }
        spec: { replicas: 3, template: { spec: { containers: [{ name: c, image: 'c:2' }] } } }
      conflict: |-
        Apply failed with 3 conflicts: conflicts with "alice":
        - .metadata.labels.app
        - .spec.replicas
        - .spec.template.spec.containers[name="c"].image
    - manager: bob
      force: true
      at: '2026-01-01T00:03:00Z'
      apply: { apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 3 } }
      object: { spec: { replicas: 3 } }
      managers:
        bob Apply apps/v1 2026-01-01T00:03:00Z: { f:spec: { f:replicas: {} } }
        alice Apply apps/v1 2026-01-01T00:00:00Z:
          f:metadata: { f:labels: { 'f:app': {} } }
          f:spec:
            f:selector: {}
            f:template:
              f:metadata: { f:labels: { 'f:app': {} } }
              f:spec:
                f:containers:
                  'k:{"name":"c"}':
                    .: {}
                    f:image: {}
                    f:name: {}
                    f:ports: { 'k:{"containerPort":80,"protocol":"TCP"}': { .: {}, f:containerPort: {} } }
- name: what an applier leaves out is removed, unless somebody else owns it
  steps:
    - manager: alice
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a, annotations: { p: '1', q: '1' } }, data: { x: '1', y: '1', z: '1' } }
    - manager: bob
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { y: '1' } }
      managers:
        alice Apply v1 2026-01-01T00:00:00Z: { f:metadata: { f:annotations: { f:p: {}, f:q: {} } }, f:data: { f:x: {}, f:y: {}, f:z: {} } }
        bob Apply v1 never: { f:data: { f:y: {} } }
    - manager: alice
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { x: '1' } }
      object: { data: { x: '1', y: '1' } }
      absent: [data.z, metadata.annotations]
      managers:
        alice Apply v1 2026-01-01T00:00:00Z: { f:data: { f:x: {} } }
        bob Apply v1 never: { f:data: { f:y: {} } }
- name: list items go with their last owner, and keep the order of who applies them
  steps:
    - manager: alice
      apply:
        apiVersion: v1
        kind: Pod
        metadata: { name: p, finalizers: [example.com/a] }
        spec: { containers: [{ name: a, image: i }, { name: b, image: i, env: [{ name: X, value: '1' }] }] }
    - manager: bob
      apply:
        apiVersion: v1
        kind: Pod
        metadata: { name: p, finalizers: [example.com/b] }
        spec: { containers: [{ name: c, image: i }, { name: b, env: [{ name: Y, value: '2' }] }] }
      object:
        metadata: { finalizers: [example.com/a, example.com/b] }
        spec:
          containers:
            [{ name: a }, { name: c }, { name: b, image: i, env: [{ name: X, value: '1' }, { name: Y, value: '2' }] }]
    - manager: alice
      apply: { apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { containers: [{ name: b, image: j }] } }
      object:
        metadata: { finalizers: [example.com/b] }
        spec: { containers: [{ name: c }, { name: b, image: j, env: [{ name: Y, value: '2' }] }] }
- name: what stood there before the first apply belongs to nobody in particular
  steps:
    - manager: alice
      create: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { x: '1' } }
    - manager: alice
      update: { apiVersion: v1, kind: ConfigMap, metadata: { name: a, managedFields: [] }, data: { x: '1' } }
      managers: {}
    - manager: bob
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { x: '2' } }
      conflict: 'Apply failed with 1 conflict: conflict with "before-first-apply" using v1: .data.x'
    - manager: bob
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { y: '2' } }
      managers:
        bob Apply v1 2026-01-01T00:00:00Z: { f:data: { f:y: {} } }
        before-first-apply Update v1 2026-01-01T00:00:00Z: { f:data: { .: {}, f:x: {} } }
- name: server-side apply by kubectl takes over what its client-side apply has set
  steps:
    - manager: kubectl-client-side-apply
      create:
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: a
          annotations:
            kubectl.kubernetes.io/last-applied-configuration: |
              {"apiVersion":"v1","data":{"x":"1"},"kind":"ConfigMap","metadata":{"annotations":{},"name":"a"}}
        data: { x: '1', other: '1' }
    - manager: carol
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { x: '2' } }
      conflict: 'Apply failed with 1 conflict: conflict with "kubectl-client-side-apply" using v1: .data.x'
    - manager: kubectl
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { x: '2', other: '2' } }
      conflict: 'Apply failed with 1 conflict: conflict with "kubectl-client-side-apply" using v1: .data.other'
    - manager: kubectl
      apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { x: '2' } }
      object:
        metadata:
          annotations:
            kubectl.kubernetes.io/last-applied-configuration: |
              {"apiVersion":"v1","data":{"x":"2"},"kind":"ConfigMap","metadata":{"name":"a"}}
        data: { x: '2', other: '1' }
- name: fields are owned in the version that they were named in
  steps:
    - manager: alice
      apply:
        apiVersion: autoscaling/v1
        kind: HorizontalPodAutoscaler
        metadata: { name: a }
        spec: { maxReplicas: 5, targetCPUUtilizationPercentage: 50, scaleTargetRef: { kind: Deployment, name: web } }
    - manager: bob
      apply:
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: { name: a }
        spec: { maxReplicas: 6, scaleTargetRef: { kind: Deployment, name: web } }
      conflict: 'Apply failed with 1 conflict: conflict with "alice": .spec.maxReplicas'
    - manager: alice
      apply:
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: { name: a }
        spec: { maxReplicas: 6, scaleTargetRef: { kind: Deployment, name: web } }
      object:
        apiVersion: autoscaling/v2
        # As kube-apiserver 1.34.3: the conversion adds a default metric, so the list is not pruned.
        spec: { maxReplicas: 6, metrics: [{ resource: { name: cpu, target: { averageUtilization: 50 } } }] }
      managers:
        alice Apply autoscaling/v2 2026-01-01T00:00:00Z: { f:spec: { f:maxReplicas: {}, f:scaleTargetRef: { f:kind: {}, f:name: {} } } }
- name: the status that an apply of the object names is not its own
  steps:
    - manager: alice
      apply:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: a }
        spec: { accessModes: [ReadWriteOnce] }
        status: { phase: Bound }
      managers:
        alice Apply v1 2026-01-01T00:00:00Z: { f:spec: { f:accessModes: {} } }
