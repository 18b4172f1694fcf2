apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: cpu}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 5
  targetCPUUtilizationPercentage: 70
status:
  observedGeneration: 1
  currentReplicas: 2
  desiredReplicas: 3
  currentCPUUtilizationPercentage: 90
  lastScaleTime: '2020-01-01T00:00:00Z'
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: resources}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 5
  metrics:
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}
    - type: ContainerResource
      containerResource: {name: memory, container: web, target: {type: AverageValue, averageValue: 200Mi}}
  behavior:
    scaleUp: {stabilizationWindowSeconds: 30, selectPolicy: Max, policies: [{type: Pods, value: 2, periodSeconds: 60}]}
    scaleDown: {selectPolicy: Min, policies: [{type: Percent, value: 10, periodSeconds: 120}]}
status:
  currentReplicas: 2
  desiredReplicas: 3
  currentMetrics: [{type: Resource, resource: {name: cpu, current: {averageUtilization: 90, averageValue: 450m}}}]
  conditions: [{type: AbleToScale, status: 'True', reason: SucceededRescale, lastTransitionTime: '2020-01-01T00:00:00Z'}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: traffic}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: worker}
  maxReplicas: 10
  metrics:
    - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: '100'}}}
    - type: Object
      object:
        describedObject: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: shop}
        metric: {name: hits}
        target: {type: Value, value: 2k}
    - type: External
      external:
        metric: {name: backlog, selector: {matchLabels: {queue: orders}}}
        target: {type: AverageValue, averageValue: '30'}
