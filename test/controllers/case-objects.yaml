# The smallest valid object of each kind: a case says only what differs.
Pod: &template
  metadata: {labels: &labels {app: a}}
  spec: {containers: &containers [{name: main, image: 'hello:1'}]}
ReplicaSet: &workload {spec: {selector: {matchLabels: *labels}, template: *template}}
Deployment: *workload
DaemonSet: *workload
StatefulSet: *workload
ReplicationController: {spec: {template: *template}}
Job: &job {spec: {template: {spec: {restartPolicy: Never, containers: *containers}}}}
CronJob: {spec: {schedule: '0 0 1 1 *', jobTemplate: *job}}
PodDisruptionBudget: {spec: {selector: {matchLabels: *labels}}}
HorizontalPodAutoscaler: {spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 4}}
PodGroup: {spec: {schedulingPolicy: {basic: {}}}}
Service: {spec: {ports: [{port: 80}]}}
PersistentVolumeClaim: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
PersistentVolume: {spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: example.com, volumeHandle: '1'}}}
StorageClass: {provisioner: example.com}
VolumeAttributesClass: {driverName: example.com, parameters: {speed: high}}
ResourceSlice: {spec: {driver: example.com, allNodes: true, pool: {name: $ns, generation: 1, resourceSliceCount: 1}}}
ResourceClaim: {spec: {devices: {requests: [{name: one, exactly: {deviceClassName: gpu}}]}}}
ResourceClaimTemplate: {spec: {spec: {devices: {requests: [{name: one, exactly: {deviceClassName: gpu}}]}}}}
CertificateSigningRequest:
  spec: {request: $request, signerName: kubernetes.io/kube-apiserver-client-kubelet, usages: [client auth, digital signature]}
