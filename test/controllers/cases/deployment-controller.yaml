makes a ReplicaSet, and is available with it:
  - create Deployment/a: {spec: {replicas: 4}}
  - patch ReplicaSet: &ready {status: {replicas: 4, readyReplicas: 4, availableReplicas: 4, observedGeneration: 1}}
  - expect Deployment/a: {status: {conditions: [{reason: MinimumReplicasAvailable}, {reason: NewReplicaSetAvailable}]}}
  - events Deployment/a: ['Normal ScalingReplicaSet Scaled up replica set a-\w+ from 0 to 4']
scales in proportion in the middle of an update:
  - create Deployment/a: {spec: {replicas: 4}}
  - patch ReplicaSet: *ready
  - patch Deployment/a: &new {spec: {template: {metadata: {labels: {v: new}}}}}
  - expect ReplicaSet?v: [{spec: {replicas: 2}}]
  - patch Deployment/a: {spec: {replicas: 8}}
  - expect ReplicaSet?v: [{spec: {replicas: 4}}]
  - expect ReplicaSet?!v: [{spec: {replicas: 6}}]
waits for the old pods under Recreate:
  - create Deployment/a: {spec: {replicas: 4, strategy: {type: Recreate}}}
  - patch ReplicaSet: *ready
  - patch Deployment/a: *new
  - expect ReplicaSet: [{spec: {replicas: 0}}]
does not roll while it is paused:
  - create Deployment/a:
  - patch Deployment/a: {spec: {paused: true}}
  - patch Deployment/a: *new
  - expect ReplicaSet: 1
  - patch Deployment/a: {spec: {paused: false}}
  - expect ReplicaSet: 2
says when it makes no progress:
  - create Deployment/a: {spec: {progressDeadlineSeconds: 2}}
  - wait: 4s
  - expect Deployment/a: {status: {conditions: [{type: Available}, {status: 'False', reason: ProgressDeadlineExceeded}]}}
