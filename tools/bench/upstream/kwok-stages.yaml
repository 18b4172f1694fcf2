# kwok does nothing without stages. These make nodes and pods ready at once, with one write each.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: ready-node}
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector: {matchExpressions: [{key: .status.phase, operator: NotIn, values: [Running]}]}
  next:
    statusTemplate: |
      phase: Running
      conditions: [{type: Ready, status: 'True', lastHeartbeatTime: '{{ Now }}', lastTransitionTime: '{{ Now }}'}]
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: running-pod}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector: {matchExpressions: [{key: .status.phase, operator: In, values: [Pending]}]}
  next:
    statusTemplate: |
      phase: Running
      conditions: [{type: Ready, status: 'True', lastTransitionTime: '{{ Now }}'}]
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: deleted-pod}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector: {matchExpressions: [{key: .metadata.deletionTimestamp, operator: Exists}]}
  next: {delete: true}
