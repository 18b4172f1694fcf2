apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  labels: {app: shop, example.com/tier: web}
  annotations: {example.com/note: any text}
  finalizers: [example.com/cleanup]
  ownerReferences:
    - {apiVersion: apps/v1, kind: Deployment, name: shop, uid: owner-1, controller: true, blockOwnerDeletion: true}
    - {apiVersion: v1, kind: Service, name: shop, uid: owner-2}
data: {LOG_LEVEL: debug, app.properties: "a=1\nb=2\n"}
binaryData: {logo.png: iVBORw==}
cases:
  - {path: metadata.uid, value: another}
  - {path: metadata}
  - {path: metadata.labels.app, value: xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx}
  - {path: metadata.creationTimestamp, value: '2020-02-30T10:00:00Z'}
  - {path: metadata.ownerReferences.1.controller, value: true}
  - {path: metadata.finalizers, value: [orphan, foregroundDeletion]}
  - {path: binaryData, value: {LOG_LEVEL: YQ==}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: frozen}
immutable: true
data: {mode: fast}
binaryData: {seed: AAEC}
---
apiVersion: v1
kind: Secret
metadata: {name: opaque}
type: Opaque
immutable: true
data: {word: aGVsbG8=}
stringData: {greeting: hello}
---
apiVersion: v1
kind: Secret
metadata: {name: tls}
type: kubernetes.io/tls
data: {tls.crt: Y2VydA==, tls.key: a2V5}
---
apiVersion: v1
kind: Secret
metadata: {name: registry}
type: kubernetes.io/dockerconfigjson
stringData: {.dockerconfigjson: '{"auths":{}}'}
cases:
  - {path: type, value: kubernetes.io/dockercfg}
  - {path: type, value: kubernetes.io/ssh-auth}
  - {path: type, value: kubernetes.io/basic-auth}
  - {path: type, value: kubernetes.io/service-account-token}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader}
spec:
  holderIdentity: shop-1
  leaseDurationSeconds: 15
  acquireTime: '2020-05-01T10:00:00.000000Z'
  renewTime: '2020-05-01T10:05:00.123456Z'
  leaseTransitions: 2
cases:
  - {path: spec.leaseTransitions, json: '2.0'}
  - {path: spec.renewTime, value: '2020-02-30T10:00:00.000000Z'}
---
apiVersion: v1
kind: Namespace
metadata:
  name: sample-team
  labels: {team: shop, pod-security.kubernetes.io/warn: baseline, pod-security.kubernetes.io/warn-version: v1.30}
spec: {finalizers: [kubernetes, example.com/archive]}
status:
  phase: Active
  conditions:
    - {type: Archived, status: 'False', reason: InUse, message: in use, lastTransitionTime: '2020-05-01T10:00:00Z'}
cases:
  - {path: metadata.name, value: a.b}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: numbers}
template:
  spec:
    containers:
      - name: app
        image: example.com/app:1
        resources: {requests: {cpu: 100m}}
        readinessProbe: {tcpSocket: {port: 80}}
cases:
  - {path: template.spec.containers.0.resources.requests.cpu, value: 0.0001}
  - {path: template.spec.containers.0.resources.requests.cpu, value: '1.250'}
  - {path: template.spec.containers.0.readinessProbe.tcpSocket.port, value: 2147483648}
  - {path: template.spec.containers.0.readinessProbe.periodSeconds, value: 4294967297}
---
apiVersion: v1
kind: LimitRange
metadata: {name: empty}
spec: {limits: []}
---
apiVersion: batch/v1
kind: Job
metadata: {name: no-rules}
spec:
  podFailurePolicy: {rules: []}
  template: {spec: {restartPolicy: Never, containers: [{name: app, image: 'example.com/app:1'}]}}
