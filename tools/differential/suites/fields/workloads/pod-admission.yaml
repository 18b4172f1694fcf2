name: pod warnings and references
steps:
  - path: pods
    verb: create
    bodies:
      given QoS class: {metadata: &a {name: a}, spec: &spec {containers: [{name: a, image: a}]}, status: {qosClass: Guaranteed}}
      overlapping files:
        metadata: *a
        spec:
          <<: *spec
          volumes:
            - {name: a, configMap: {name: a, items: [{key: a, path: etc/}, {key: b, path: etc/b}]}}
            - {name: b, projected: {sources: [{serviceAccountToken: {path: t}}, {secret: {name: a, items: [{key: a, path: t}]}}]}}
      unknown service account: {metadata: *a, spec: {<<: *spec, serviceAccountName: none}}
      unknown priority class: {metadata: *a, spec: {<<: *spec, priorityClassName: none}}
      unknown runtime class: {metadata: *a, spec: {<<: *spec, runtimeClassName: none}}
      empty runtime class: {metadata: *a, spec: {<<: *spec, runtimeClassName: ''}}
      own priority: {metadata: *a, spec: {<<: *spec, priority: 5}}
      own preemption policy: {metadata: *a, spec: {<<: *spec, preemptionPolicy: Never}}
      own overhead: {metadata: *a, spec: {<<: *spec, overhead: {cpu: '1'}}}
      mirror with a secret:
        metadata: {name: a, annotations: {kubernetes.io/config.mirror: x}}
        spec: {<<: *spec, nodeName: a, imagePullSecrets: [{name: a}]}
  - path: /apis/node.k8s.io/v1/runtimeclasses
    verb: create
    store: true
    bodies:
      runtime class:
        metadata: {name: $NAMESPACE}
        handler: sandbox
        overhead: {podFixed: {cpu: 100m}}
        scheduling: {nodeSelector: {pool: sandbox}, tolerations: [{key: sandbox, operator: Exists}]}
  - path: pods
    verb: create
    settlesAt: 201
    bodies:
      sandboxed: {metadata: *a, spec: &sandboxed {<<: *spec, runtimeClassName: $NAMESPACE}}
      other overhead: {metadata: *a, spec: {<<: *sandboxed, overhead: {cpu: '1'}}}
      other pool: {metadata: *a, spec: {<<: *sandboxed, nodeSelector: {pool: web}}}
      covered toleration: {metadata: *a, spec: {<<: *sandboxed, tolerations: [{key: sandbox, value: a}]}}
---
name: limit range
steps:
  - path: limitranges
    verb: create
    store: true
    bodies:
      limits:
        metadata: &a {name: a}
        spec:
          limits:
            - {type: Container, min: {cpu: 100m}, max: {cpu: '2'}, default: {cpu: 500m, memory: 1Gi}, maxLimitRequestRatio: {cpu: '4'}}
            - {type: Pod, max: {memory: 1500Mi}}
  - path: pods
    verb: create
    settlesAt: 403
    bodies:
      above the maximum: {metadata: *a, spec: {containers: [{name: a, image: a, resources: {limits: {cpu: '3'}}}]}}
      below the minimum: {metadata: *a, spec: {containers: [{name: a, image: a, resources: {requests: {cpu: 30m}}}]}}
      zero request: {metadata: *a, spec: {containers: [{name: a, image: a, resources: {requests: {cpu: '0'}}}]}}
      above the default limit: {metadata: *a, spec: {containers: [{name: a, image: a, resources: {requests: {cpu: '1'}}}]}}
      defaulted: {metadata: *a, spec: {containers: [{name: a, image: a}], initContainers: [{name: b, image: a}]}}
      with a sidecar: {metadata: *a, spec: {containers: [{name: a, image: a}], initContainers: [{name: b, image: a, restartPolicy: Always}]}}
      pod-level: {metadata: *a, spec: {containers: [{name: a, image: a}], resources: {limits: {memory: 2Gi}}}}
---
name: pod security
steps:
  - path: /api/v1/namespaces/$NAMESPACE
    verb: merge
    store: true
    bodies:
      levels: {metadata: {labels: {pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/warn: restricted}}}
  - path: pods
    verb: create
    settlesAt: 403
    bodies:
      host access:
        metadata: &a {name: a}
        spec: &host
          hostNetwork: true
          hostPID: true
          volumes: [{name: a, hostPath: {path: /}}]
          containers: [{name: a, image: a, ports: [{containerPort: 80}], securityContext: {privileged: true}}]
      unconfined:
        metadata: *a
        spec:
          securityContext: {seccompProfile: {type: Unconfined}, seLinuxOptions: {type: spc_t, user: root}, sysctls: [{name: kernel.msgmax, value: '1'}]}
          containers: [{name: a, image: a, securityContext: {capabilities: {add: [NET_ADMIN]}, appArmorProfile: {type: Unconfined}}}]
      probe of a host: {metadata: *a, spec: {containers: [{name: a, image: a, livenessProbe: {tcpSocket: {host: example.org, port: 80}}}]}}
      as root: {metadata: *a, spec: {securityContext: {runAsUser: 0}, containers: [{name: a, image: a}, {name: b, image: a}]}}
  - {path: podtemplates, verb: create, bodies: {template: {metadata: *a, template: {spec: *host}}}}
