deletes in the background:
  - create Deployment/a: {}
  - delete Deployment/a: {}
deletes in the foreground:
  - create Deployment/a: {spec: {template: {metadata: {annotations: {script: linger}}}}}
  - delete Deployment/a: {propagationPolicy: Foreground}
  - script Pod: null
orphans dependents:
  - create StatefulSet/a: {}
  - delete StatefulSet/a: {propagationPolicy: Orphan}
  - create StatefulSet/a: {}
keeps a dependent until its last owner is gone:
  - create ConfigMap/a: {}
    create ConfigMap/b: {}
    create Secret/c: {metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: a, uid: $uid(ConfigMap/a)}, {apiVersion: v1, kind: ConfigMap, name: b, uid: $uid(ConfigMap/b)}]}}
  - delete ConfigMap/a: {}
  - delete ConfigMap/b: {}
handles owners that cannot exist:
  - create ConfigMap/a: {}
  - create ClusterRole/$ns: {owner: ConfigMap/a}
    create Secret/absent: {metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: a, uid: other}]}}
    create Secret/unknown: {metadata: {ownerReferences: [{apiVersion: example.com/v1, kind: Unknown, name: a, uid: unknown}]}}
looks an owner up as its reference spells it:
  - create Deployment/a: {spec: {replicas: 0}}
    create Secret/unserved: {metadata: {ownerReferences: [{apiVersion: apps/v1beta2, kind: Deployment, name: a, uid: $uid(Deployment/a)}]}}
    create Secret/lower: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: deployment, name: a, uid: $uid(Deployment/a)}]}}
  - delete Deployment/a: {}
leaves a dependent that is created during a foreground deletion:
  - create Deployment/a: {spec: {template: {metadata: {annotations: {script: linger}}}}}
  - delete Deployment/a: {propagationPolicy: Foreground}
  - create Secret/late: {owner: Deployment/a}
  - script Pod: null
