scales up and to zero:
  - create Deployment/a: {metadata: {annotations: {team: shop}}, spec: {replicas: 2}}
  - patch Deployment/a: {spec: {replicas: 3}}
  - patch Deployment/a: {spec: {replicas: 0}}
rolls out and back:
  - create Deployment/a: {spec: {replicas: 2}}
  - image Deployment/a: hello:2
  - image Deployment/a: hello:1
recreates only after the old pods are gone:
  - create Deployment/a: {spec: {replicas: 2, strategy: {type: Recreate}}}
  - {script Pod: linger, image Deployment/a: 'hello:2'}
  - script Pod: null
exceeds its progress deadline and recovers:
  - create Deployment/a: {spec: {progressDeadlineSeconds: 12}}
  - image Deployment/a: unready
  - until: ProgressDeadlineExceeded
  - image Deployment/a: hello:1
scales but does not roll out while paused:
  - create Deployment/a: {}
  - patch Deployment/a: {spec: {paused: true}}
  - {image Deployment/a: 'hello:2', patch Deployment/a: {spec: {replicas: 2}}}
  - patch Deployment/a: {spec: {paused: false}}
scales a stuck rollout proportionally:
  - create Deployment/a: {spec: {replicas: 3, strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 0}}}}
  - image Deployment/a: unready
  - patch Deployment/a: {spec: {replicas: 6}}
prunes its history:
  - create Deployment/a: {spec: {revisionHistoryLimit: 1}}
  - image Deployment/a: hello:2
  - image Deployment/a: hello:3
waits for minReadySeconds:
  - create Deployment/a: {spec: {minReadySeconds: 12}}
  - until: NewReplicaSetAvailable
reports pods that cannot be created:
  - create Deployment/a: {spec: {template: {spec: {serviceAccountName: missing}}}}
  - {create ServiceAccount/missing: {}, until: NewReplicaSetAvailable}
adopts a matching ReplicaSet:
  - create ReplicaSet/old: {metadata: {labels: {app: a}}}
  - create Deployment/a: {}
