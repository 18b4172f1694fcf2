# What changes in the version `since`. `errors` and `warnings` hold a part of each text, `stored` values by path (null: absent).
- kind: v1/Pod
  base: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: i}]}}
  cases:
    - name: the protocol of a probe has a default
      spec: {containers: [{name: c, image: i, livenessProbe: {httpGet: {port: 1}}}]}
      since: '1.38'
      before: {stored: {spec.containers.0.livenessProbe.httpGet.protocol: null}}
      after: {stored: {spec.containers.0.livenessProbe.httpGet.protocol: HTTP1}}
    - name: an owner without a UID
      metadata: {ownerReferences: [{apiVersion: v1, kind: Service, name: a}]}
      since: '1.37'
      before: {errors: ['ownerReferences.uid: Invalid value']}
      after: {errors: ['ownerReferences[0].uid: Required value']}
    - {name: nominating a bound pod, spec: {nodeName: a}, report: {nominatedNodeName: b}, since: '1.35', after: {errors: [already bound]}}
    - {name: a stored negative generation, status: {observedGeneration: -1}, report: {phase: Running}, since: '1.33'}
    - name: a claim for an extended resource that is not requested
      report: {extendedResourceClaimStatus: {resourceClaimName: a, requestMappings: [{containerName: c, resourceName: a.org/gpu, requestName: a}]}}
      from: '1.36'
      since: '1.36'
      after: {errors: ['requestMappings[0].resourceName']}
    - name: a container's restart policy is forbidden
      spec: {containers: [{name: c, image: i, restartPolicy: Never}]}
      since: '1.34'
      before: {errors: ['may not be set for non-init containers']}
    - name: a container's restart policy is dropped
      spec: {containers: [{name: c, image: i, restartPolicy: Never}]}
      from: '1.34'
      since: '1.35'
      before: {stored: {spec.containers.0.restartPolicy: null}}
      after: {stored: {spec.containers.0.restartPolicy: Never}}
    - name: RestartAllContainers
      spec:
        containers: [{name: c, image: i, restartPolicy: Never, restartPolicyRules: &rules [{action: RestartAllContainers, exitCodes: {operator: In, values: [1]}}]}]
        initContainers: [{name: s, image: i, restartPolicy: Always, restartPolicyRules: *rules}]
      from: '1.35'
      since: '1.36'
      before: {errors: ['action: Unsupported value', 'restartPolicyRules: Forbidden']}
    - name: an image volume is dropped with its mounts
      spec: {volumes: [{name: v, image: {reference: x}}], containers: [{name: c, image: i, volumeMounts: [{name: v, mountPath: /v}]}]}
      since: '1.35'
      before: {stored: {spec.volumes: null, spec.containers.0.volumeMounts: null}}
      after: {stored: {spec.volumes.0.image.reference: x}}
    - name: empty pod-level resources
      spec: {resources: {}, containers: [{name: c, image: i, resources: {requests: {cpu: '1'}}}]}
      from: '1.34'
      since: '1.37'
      before: {stored: {status.qosClass: BestEffort}}
      after: {stored: {status.qosClass: Burstable}}
    - name: pod-level limits default to those of the containers
      spec: {resources: {requests: {cpu: '1'}}, containers: [{name: c, image: i, resources: {limits: {memory: 1Gi}}}]}
      since: '1.37'
      before: {stored: {spec.resources.limits: null}}
      after: {stored: {spec.resources: {requests: {cpu: '1', memory: 1Gi}, limits: {memory: 1Gi}}}}
    - name: pod-level resources on Windows
      spec: {os: {name: windows}, resources: {requests: {cpu: '1'}}}
      since: '1.34'
      after: {errors: ['spec.resources: Forbidden']}
    - name: SELinux mount options
      spec: {securityContext: {seLinuxChangePolicy: MountOption}}
      since: '1.37'
      before: {errors: ['supported values: "Recursive"']}
    - name: matchLabelKeys are merged into the selector
      spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, matchLabelKeys: [app], labelSelector: {}}]}
      since: '1.34'
      before: {stored: {spec.topologySpreadConstraints.0.labelSelector: {}}}
      after: {stored: {spec.topologySpreadConstraints.0.labelSelector.matchExpressions.0.values: [a]}}
    - name: matchLabelKeys that the selector has too
      spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, matchLabelKeys: [app], labelSelector: {matchLabels: {app: a}}}]}
      since: '1.34'
      before: {errors: ['[0].matchLabelKeys[0]: Invalid']}
      after: {errors: ['[0][0]: Invalid']}
    - name: AppArmor annotations
      spec: {securityContext: {appArmorProfile: {type: RuntimeDefault}}}
      since: '1.34'
      before: {stored: {metadata.annotations: {container.apparmor.security.beta.kubernetes.io/c: runtime/default}}}
      after: {stored: {metadata.annotations: null}}
    - name: block devices in a user namespace
      spec: {hostUsers: false, volumes: [{name: v, persistentVolumeClaim: {claimName: x}}], containers: [{name: c, image: i, volumeDevices: [{name: v, devicePath: /d}]}]}
      since: '1.34'
      after: {errors: ['volumeDevices: Forbidden']}
    - name: an init container that restarts on resize
      spec: {initContainers: [{name: s, image: i, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}]}
      since: '1.36'
      after: {errors: ['for non-sidecar initContainers']}
    - name: irregular addresses
      spec: {dnsConfig: {nameservers: [010.0.0.1, '::ffff:10.0.0.2']}}
      since: '1.36'
      before: {warnings: ['use "10.0.0.1"', 'use "10.0.0.2"']}
      after: {errors: [leading 0s, IPv4-mapped]}
    - name: resize of an init container
      spec: {initContainers: [{name: s, image: i, resources: {requests: {cpu: '1'}}}]}
      resize: {initContainers: [{name: s, image: i, resources: {requests: {cpu: '2'}}}]}
      since: '1.36'
      before: {errors: [init containers are immutable]}
    - name: resize to less memory
      spec: {containers: [{name: c, image: i, resources: {limits: {memory: 2Gi}}}]}
      resize: {containers: [{name: c, image: i, resources: {limits: {memory: 1Gi}}}]}
      since: '1.34'
      before: {errors: [cannot be decreased]}
    - name: resize of pod-level resources
      spec: {resources: {requests: {cpu: '1'}}}
      resize: {resources: {requests: {cpu: '2'}}}
      from: '1.34'
      since: '1.36'
      before: {errors: [pods with pod-level resources]}
    - name: a lifecycle with only a stop signal is dropped
      spec: {os: {name: linux}, containers: [{name: c, image: i, lifecycle: {stopSignal: SIGINT}}]}
      since: '1.38'
      before: {stored: {spec.containers.0.lifecycle: null}}
      after: {stored: {spec.containers.0.lifecycle.stopSignal: SIGINT}}
    - name: a dropped projection
      spec: {volumes: [{name: v, projected: {sources: [{clusterTrustBundle: {name: a, path: p}}]}}]}
      since: '1.37'
      before: {warnings: [no sources provided]}
    - name: a claim template keeps disabled fields
      spec: {volumes: [{name: v, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeAttributesClassName: a}}}}]}
      since: '1.33'
      after: {stored: {spec.volumes.0.ephemeral.volumeClaimTemplate.spec.volumeAttributesClassName: a}}
    - name: one port name in two containers
      spec: {containers: [{name: c, image: i, ports: [{name: p, containerPort: 1}]}, {name: d, image: i, ports: [{name: p, containerPort: 2}]}]}
      since: '1.33'
      after: {warnings: ['spec.containers[1].ports[0]: duplicate port name "p" with spec.containers[0].ports[0]']}
    - {name: hostPID in a user namespace, spec: {hostUsers: false, hostPID: true}, since: '1.34', before: {errors: [Spec.HostUsers]}, after: {errors: ['`hostUsers`']}}
    - name: fields of alpha gates
      gates: {SecurityProfileOCI: true, AtomicWriteVolumeUserFields: true, EmptyDirVolumeMode: true, H2CContainerProbe: true, VolumeBindMountOptions: true, NetworkIsolatedPods: true, CgroupNamespacesSupport: true}
      spec:
        podNetwork: Default
        securityContext: {seccompProfile: {type: OCI, oci: {ref: example.com/profile}}}
        volumes: [{name: v, emptyDir: {mode: 448}}, {name: w, secret: {secretName: a, defaultUser: 1}}]
        containers: [{name: c, image: i, hostCgroupNamespace: false, livenessProbe: {httpGet: {port: 1, protocol: HTTP2}}, volumeMounts: [{name: v, mountPath: /v, bindMountOptions: [noexec]}]}]
      from: '1.38'
      since: '1.38'
      after: {stored: {spec.podNetwork: Default, spec.volumes.0.emptyDir.mode: 448, spec.containers.0.livenessProbe.httpGet.protocol: HTTP2}}
- kind: discovery.k8s.io/v1/EndpointSlice
  base: {addressType: IPv4, endpoints: [{addresses: [10.0.0.1], hints: {forNodes: [{name: a}]}}]}
  cases:
    - {name: node hints, since: '1.34', before: {stored: {endpoints.0.hints: {}}}, after: {stored: {endpoints.0.hints.forNodes.0.name: a}}}
- kind: v1/Secret
  base: {type: kubernetes.io/tls, data: {tls.crt: '', tls.key: ''}}
  cases:
    - {name: no certificate, since: '1.33', after: {warnings: [PEM data in certificate input]}}
- kind: apps/v1/DaemonSet
  cases:
    - {name: no selector, spec: {template: {spec: {containers: [{name: c, image: i}]}}}, since: '1.33', after: {errors: [does not match]}}
- kind: resource.k8s.io/v1/ResourceClaim
  cases:
    - name: tolerations without their gate
      gates: {DRADeviceTaints: false}
      spec: {devices: {requests: [{name: a, exactly: {deviceClassName: a, tolerations: [{operator: Exists}]}}]}}
      from: '1.34'
      until: '1.37'
      since: '1.35'
      before: {stored: {spec.devices.requests.0.exactly.tolerations.length: 1}}
      after: {stored: {spec.devices.requests.0.exactly.tolerations: null}}
- kind: v1/Service
  base: {spec: {ports: [{port: 80}]}}
  cases:
    - {name: a leading digit, metadata: {name: 1a}, since: '1.36', before: {errors: [DNS-1035]}}
    - {name: a long name, metadata: {name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}, since: '1.33', after: {errors: [63 characters]}}
    - name: a source range with bits beyond the prefix
      spec: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.1/8]}
      since: '1.36'
      before: {warnings: [ambiguous]}
      after: {errors: [beyond the prefix]}
    - {name: PreferSameZone, spec: {trafficDistribution: PreferSameZone}, since: '1.34', before: {errors: [Unsupported]}}
    - {name: PreferClose, spec: {trafficDistribution: PreferClose}, since: '1.35', after: {warnings: [deprecated]}}
    - {name: externalIPs, spec: {externalIPs: [10.0.0.1]}, since: '1.36', after: {warnings: [deprecated]}}
    - {name: headless affinity, spec: {clusterIP: None, sessionAffinity: ClientIP}, since: '1.34', after: {warnings: [ignored]}}
- kind: networking.k8s.io/v1/Ingress
  cases:
    - {name: a leading digit, spec: {defaultBackend: {service: {name: 1a, port: {number: 1}}}}, since: '1.36', before: {errors: [DNS-1035]}}
- kind: networking.k8s.io/v1/NetworkPolicy
  cases:
    - name: bits beyond the prefix
      spec: {ingress: [{from: [{ipBlock: {cidr: 10.0.0.1/8}}]}]}
      since: '1.36'
      before: {warnings: ['should be "10.0.0.0/8" or "10.0.0.1/32"?']}
      after: {errors: [beyond the prefix]}
- kind: apps/v1/StatefulSet
  base: {spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}
  cases:
    - name: another service name
      update: {serviceName: other}
      since: '1.37'
      before: {errors: ['spec: Forbidden: updates to statefulset spec']}
      after: {errors: ['spec.serviceName: Invalid value: null: field is immutable']}
    - name: default maxUnavailable
      since: '1.37'
      before: {stored: {spec.updateStrategy.rollingUpdate.maxUnavailable: null}}
      after: {stored: {spec.updateStrategy.rollingUpdate.maxUnavailable: 1}}
    - {name: an invalid template, spec: {template: {spec: {containers: [{name: c}]}}}, since: '1.34', after: {errors: ['image: Required']}}
    - {name: Recreate, gates: {StatefulSetRecreateStrategy: true}, spec: {updateStrategy: {type: Recreate}}, since: '1.37', before: {errors: [must be]}}
- kind: batch/v1/Job
  base: {spec: {suspend: true, template: &template {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}
  cases:
    - name: image while suspended
      update: {template: {spec: {containers: [{name: c, image: j}]}}}
      since: '1.36'
      before: {errors: ['spec.template: Invalid']}
      after: {errors: ['spec.template.spec: Invalid']}
    - name: resources while pods are still active
      status: {active: 1}
      update: {template: {spec: {containers: [{name: c, image: i, resources: {requests: {cpu: '1'}}}]}}}
      since: '1.33'
      after: {errors: [immutable]}
    - name: resources while suspended
      update: {template: {spec: {containers: [{name: c, image: i, resources: {requests: {cpu: '1'}}}]}}}
      since: '1.36'
      before: {errors: [immutable]}
    - name: nodeSelector when suspended again
      status: {startTime: '2026-01-01T00:00:00Z', conditions: [{type: Suspended, status: 'True'}]}
      update: {template: {spec: {nodeSelector: {a: b}}}}
      since: '1.36'
      before: {errors: [immutable]}
    - {name: labels from the template, spec: {template: {metadata: {labels: {a: b}}}}, since: '1.33', after: {stored: {metadata.labels.job-name: a}}}
- kind: batch/v1/CronJob
  cases:
    - name: default status of a pod condition
      spec: {schedule: '@daily', jobTemplate: {spec: {template: *template, podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: A}]}]}}}}
      since: '1.34'
      before: {errors: ['status: Required']}
- kind: autoscaling/v2/HorizontalPodAutoscaler
  base: {spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}}
  cases:
    - name: scale to zero
      spec: {minReplicas: 0, metrics: [{type: External, external: {metric: {name: m}, target: {type: Value, value: '1'}}}]}
      since: '1.37'
      before: {errors: [spec.minReplicas]}
    - {name: generation, update: {maxReplicas: 3}, since: '1.37', before: {stored: {metadata.generation: null}}, after: {stored: {metadata.generation: 2}}}
    - {name: no apiVersion, spec: {scaleTargetRef: {apiVersion: null}}, since: '1.34', after: {errors: [API group]}}
    - {name: no maxReplicas, spec: {maxReplicas: 0}, since: '1.36', before: {errors: [Invalid, minReplicas]}, after: {errors: [Required, minReplicas]}}
- kind: v1/ResourceQuota
  cases:
    - {name: requests above limits, spec: {hard: {cpu: '2', limits.cpu: '1'}}, since: '1.35', after: {warnings: [should be less]}}
- kind: v1/PersistentVolumeClaim
  cases:
    - name: unsetting an attributes class that was never applied
      gates: {VolumeAttributesClass: true}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeAttributesClassName: a}
      status: {phase: Bound}
      update: {volumeAttributesClassName: null}
      since: '1.34'
      before: {errors: [immutable, to nil is forbidden]}
    - name: a data source in another namespace is dropped
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, dataSourceRef: {kind: PersistentVolumeClaim, name: a, namespace: b}}
      since: '1.33'
      after: {stored: {spec.dataSourceRef: null, spec.dataSource: null}}
- kind: storage.k8s.io/v1/CSIDriver
  cases:
    - {name: tokens in attributes, spec: {tokenRequests: [{audience: a}]}, since: '1.35', after: {warnings: [is unset]}}
    - {name: attachRequired, update: {attachRequired: false}, since: '1.38', before: {errors: [attachedRequired]}, after: {errors: [attachRequired]}}
    - name: default preventPodSchedulingIfMissing
      since: '1.37'
      before: {stored: {spec.preventPodSchedulingIfMissing: null}}
      after: {stored: {spec.preventPodSchedulingIfMissing: false}}
- kind: admissionregistration.k8s.io/v1/ValidatingWebhookConfiguration
  cases:
    - {name: a static name, metadata: {name: a.static.k8s.io}, from: '1.36', since: '1.37', before: {warnings: [reserved]}, after: {errors: [reserved]}}
- kind: v1/Node
  cases:
    - name: declared features out of order
      report: {declaredFeatures: [B, A, A, lower]}
      from: '1.36'
      since: '1.36'
      after: {errors: ['[1]: Invalid value: "A": list must be sorted', '[2]: Duplicate value', '[3]: Invalid value: "lower": invalid feature name']}
    - name: clearing podCIDRs
      spec: {podCIDR: 10.1.0.0/24}
      update: {podCIDR: null, podCIDRs: null}
      since: '1.38'
      before: {errors: ['node updates may not change podCIDR']}
      after: {errors: ['Invalid value: null: field cannot be cleared once set']}
    - name: a pod CIDR with leading zeros
      spec: {podCIDR: 10.01.0.0/24}
      since: '1.36'
      before: {warnings: [non-standard CIDR value]}
      after: {errors: [must not have leading 0s]}
- kind: resource.k8s.io/v1/ResourceSlice
  base: {spec: {driver: fpga.example.org, allNodes: true, pool: {name: a, resourceSliceCount: 1}}}
  cases:
    - name: counter sets beside devices
      gates: {DRAPartitionableDevices: true}
      spec:
        sharedCounters: [{name: board, counters: &cells {cells: {value: '4'}}}]
        devices: [{name: a, consumesCounters: [{counterSet: board, counters: *cells}]}]
      from: '1.34'
      since: '1.35'
      after: {errors: ['only one of `sharedCounters` or `devices`']}
    - name: counters of another slice
      gates: {DRAPartitionableDevices: true}
      spec: {devices: [{name: a, consumesCounters: [{counterSet: board, counters: *cells}]}]}
      from: '1.34'
      since: '1.35'
      before: {errors: [must reference a counterSet]}
    - name: request policies and a device's own node
      spec:
        devices:
          - name: a
            nodeName: rack-1
            allowMultipleAllocations: true
            capacity:
              cells: {value: '8', requestPolicy: {default: '3', validRange: {min: '2', max: '10', step: '2'}}}
              lanes: {value: '4', requestPolicy: {default: '3', validValues: ['2', '1']}}
      from: '1.34'
      since: '1.36'
      after:
        errors:
          - 'max is larger than capacity value: 8'
          - '"3": value is not a multiple of a given step (2) from (2)'
          - 'validValues[1]: Invalid value: "1": values must be sorted'
          - default value is not valid
          - can only be set if `perDeviceNodeSelection`
