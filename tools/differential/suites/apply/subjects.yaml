# The fields that managers contend for. `a|b` is either value. A key with `!` is always there, as is the first item of its list.
# `mergeKeys` are by the name of the list; '' merges scalars.
metadata:
  labels: { tier: web|db, example.com/team: red|blue }
  annotations: { note: a<b|plain, "8080": open|closed }
  finalizers: [example.com/a, example.com/b, example.com/c]
  ownerReferences:
    - { apiVersion!: v1, kind!: Node, name!: one|first, uid!: u1, controller: true|false }
    - { apiVersion!: v1, kind!: Node, name!: two, uid!: u2 }
mergeKeys: { finalizers: "", ownerReferences: uid, containers: name, env: name, volumes: name, imagePullSecrets: name, conditions: type, ports: port, secrets: name, addresses: type, podIPs: ip }
subjects:
  - type: v1 ConfigMap
    fields:
      data: { mode: fast|slow, app.conf: a=1|a=2, empty: "|x" }
      binaryData: { blob: AA==|AQ== }
  - type: v1 Secret
    fields:
      data: { user: YQ==|Yg==, word: Yw== }
      stringData: { user: a|z, extra: e }
      type: Opaque
  - type: v1 ServiceAccount
    fields:
      secrets: [{ name!: a, namespace: x|z }, { name!: b }, { name!: c }]
      automountServiceAccountToken: true|false
  - type: apps/v1 Deployment
    mergeKeys: { ports: containerPort }
    isScalable: true
    fields:
      spec!:
        replicas: 0|1|3
        paused: true|false
        strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1|50% } }
        selector!: &selector { matchLabels!: { app!: shop } }
        template!:
          metadata!: { labels!: { app!: shop, track: stable|canary } }
          spec!:
            containers!:
              - name!: app
                image!: app:1|app:1|app:2
                args: [--a, --b, --c]
                env: [{ name!: A, value: x|z }, { name!: B, value: x }, { name!: C, value: "|c" }]
                ports: [{ containerPort!: 80, name: http|web, protocol: TCP }, { containerPort!: 53, protocol: UDP|TCP }]
                resources: { limits: { cpu: 1|1000m|0.5, memory: 1Gi|1024Mi } }
                readinessProbe: { tcpSocket!: { port!: 80|http }, periodSeconds: 5|10 }
              - { name!: proxy, image!: proxy:1|proxy:2 }
              - { name!: log, image!: log:1 }
            volumes: [{ name!: cache, emptyDir: { medium: Memory } }, { name!: conf, configMap!: { name!: a|b } }]
            nodeSelector: { disk: ssd|hdd, zone: a }
            tolerations: [{ key!: a, operator: Exists }, { key!: b }]
            imagePullSecrets: [{ name!: a }, { name!: b }]
    status: &status
      replicas: 1|2
      conditions: &conditions
        - { type!: Ready, status!: True|False, reason!: Checked, message!: fine|slow, lastTransitionTime!: "2020-01-01T00:00:00Z" }
        - { type!: Synced, status!: True|Unknown, reason!: Seen, message!: "", lastTransitionTime!: "2020-01-02T00:00:00Z" }
  - type: apps/v1 StatefulSet
    isScalable: true
    fields:
      spec!:
        replicas: 0|1|2
        minReadySeconds: 0|5
        updateStrategy: { type!: RollingUpdate, rollingUpdate: { partition: 0|1 } }
        selector!: *selector
        template!:
          metadata!: { labels!: { app!: shop } }
          spec!: { containers!: [{ name!: db, image!: db:1|db:2 }], serviceAccountName: a|b }
        volumeClaimTemplates!:
          - { metadata!: { name!: data }, spec!: { accessModes!: [ReadWriteOnce], resources!: { requests!: { storage!: 1Gi } } } }
    status: *status
  - type: v1 Pod
    fields:
      spec!: { automountServiceAccountToken!: false, containers!: [{ name!: app, image!: app:1|app:2 }] }
    status: { message: a|b, conditions: *conditions, podIPs: [{ ip!: 10.0.0.1 }, { ip!: "fd00::1" }] }
  - type: v1 Service
    fields:
      spec!:
        type!: ExternalName
        externalName!: a.example.com|b.example.com
        selector: { app: shop|cart, tier: web }
        ports: [{ name!: http, port!: 80, targetPort: 8080|web }, { name!: dns, port!: 53, protocol!: UDP }, { name!: dns-tcp, port!: 53 }]
    status: { conditions: *conditions }
  - type: v1 Node
    fields:
      spec: { unschedulable: true|false, taints: [{ key!: a, effect!: NoSchedule }, { key!: b, effect!: NoExecute }] }
    status:
      capacity: { cpu: 2|4, pods: 10 }
      addresses: [{ type!: InternalIP, address!: 192.0.2.1 }, { type!: InternalIP, address!: 192.0.2.2 }, { type!: Hostname, address!: a|b }]
      conditions: *conditions
  - type: policy/v1 PodDisruptionBudget
    fields:
      spec: { minAvailable: 1|50%, selector: { matchLabels: { app: shop|cart, tier: web } } }
    status: { expectedPods: 0|2, conditions: *conditions }
  - type: rbac.authorization.k8s.io/v1 Role
    fields:
      rules: [{ apiGroups!: [""], resources!: [pods], verbs!: [get, list] }, { apiGroups!: [apps], resources!: ["*"], verbs!: [get] }]
  - type: admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding
    fields:
      spec!: { policyName!: absent|missing, validationActions!: [Audit, Warn], matchResources: { objectSelector: *selector } }
  - type: autoscaling/v2 HorizontalPodAutoscaler
    otherVersion: v1
    fields:
      spec!: { scaleTargetRef!: { apiVersion!: apps/v1, kind!: Deployment, name!: a|b }, minReplicas: 1|2, maxReplicas!: 3|5 }
    status: { currentReplicas: 1|2, desiredReplicas: 0|2 }
  - type: custom Gadget
    otherVersion: v2
    isScalable: true
    fields:
      spec!:
        replicas!: 1|1|2
        mode: fast|slow
        note: a|null
        limit: 1|50%
        tags: { a: x|z, b: x }
        selector: { a: x|z, b: x }
        args: [a, b, c]
        zones: [1, 2, 10]
        ports: [{ port!: 80, protocol: TCP|UDP, name: a|b, tags: { a: x } }, { port!: 443, name: c }, { port!: 9 }]
        free: { text: a|1|null, shape: '1|{"a":1}|{"b":{}}|[1]|{}', nested: { a: 1|2, b: [{ c: 1|null }] } }
        template: { apiVersion!: v1, kind!: Pod, metadata: { name: a|b, labels: { a: x|z } }, spec: { a: 1|2 } }
    status: *status
