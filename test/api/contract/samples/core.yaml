apiVersion: v1
kind: ConfigMap
metadata: {name: NAME}
data: {colour: blue}
---
apiVersion: v1
kind: Endpoints
metadata: {name: NAME}
subsets: [{addresses: [{ip: 10.1.2.3}], ports: [{name: web, port: 80}]}]
---
apiVersion: v1
kind: Event
metadata: {name: NAME}
involvedObject: {kind: Pod, name: somebody, namespace: NAMESPACE}
reason: Tested
message: something was tested
type: Normal
---
apiVersion: v1
kind: LimitRange
metadata: {name: NAME}
spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 10Ti}}]}
---
apiVersion: v1
kind: Namespace
metadata: {name: ns-NAME}
---
apiVersion: v1
kind: Node
metadata: {name: NAME}
spec: {podCIDR: 10.244.N.0/24}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: NAME}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /var/tmp/NAME}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: NAME}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: NAME}
spec: {containers: [{name: main, image: "example:1"}]}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: NAME}
template:
  metadata: {labels: {app: NAME}}
  spec: {containers: [{name: main, image: "example:1"}]}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: NAME}
spec:
  replicas: 1
  selector: {app: NAME}
  template:
    metadata: {labels: {app: NAME}}
    spec: {containers: [{name: main, image: "example:1"}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: NAME}
spec: {hard: {"count/jobs.batch": "100"}}
---
apiVersion: v1
kind: Secret
metadata: {name: NAME}
data: {password: c2VjcmV0}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: NAME}
---
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {selector: {app: NAME}, ports: [{port: 80}]}
