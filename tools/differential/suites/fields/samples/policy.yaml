apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: quorum}
spec:
  minAvailable: 2
  selector: {matchLabels: {app: database}}
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  observedGeneration: 1
  currentHealthy: 3
  desiredHealthy: 2
  disruptionsAllowed: 1
  expectedPods: 3
  disruptedPods: {database-0: '2020-01-01T00:00:00Z'}
  conditions:
    - {type: DisruptionAllowed, status: 'True', reason: SufficientPods, message: '', lastTransitionTime: '2020-01-01T00:00:00Z'}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: share}
spec:
  maxUnavailable: 25%
  selector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
