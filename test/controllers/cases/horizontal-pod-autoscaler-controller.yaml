brings a workload down to its maximum:
  - create Deployment/a: {spec: {replicas: 9}}
  - create HorizontalPodAutoscaler/a:
  - wait: 16s
  - expect Deployment/a: {spec: {replicas: 4}}
  - events HorizontalPodAutoscaler/a: ['Normal SuccessfulRescale New size: 4; reason: Current number of replicas above Spec.MaxReplicas']
leaves a workload alone that was scaled to zero:
  - create Deployment/a: {spec: {replicas: 0}}
  - create HorizontalPodAutoscaler/a:
  - wait: 16s
  - expect HorizontalPodAutoscaler/a: {status: {conditions: [{reason: SucceededGetScale}, {reason: ScalingDisabled}]}}
does not scale without metrics:
  - create Deployment/a: {spec: {replicas: 2}}
  - create HorizontalPodAutoscaler/a:
  - wait: 16s
  - expect HorizontalPodAutoscaler/a: {status: {currentReplicas: 2, conditions: [{}, {status: 'False', reason: FailedGetResourceMetric}]}}
says that its workload is missing:
  - create HorizontalPodAutoscaler/a:
  - wait: 16s
  - expect HorizontalPodAutoscaler/a: {status: {conditions: [{status: 'False', reason: FailedGetScale}]}}
