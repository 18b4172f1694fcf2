#!/bin/sh
# One turn of pods coming and going: a pod with a volume starts behind a Service on each node, and is deleted.
set -e
kubectl apply --validate=false -f - <<END
apiVersion: v1
kind: Service
metadata: {name: churn}
spec: {selector: {app: churn}, ports: [{port: 8080}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: churn}
spec:
  selector: {matchLabels: {app: churn}}
  template:
    metadata: {labels: {app: churn}}
    spec:
      terminationGracePeriodSeconds: 2
      containers: [{name: web, image: 'orrery.local/hello:1', volumeMounts: [{name: data, mountPath: /data}]}]
      volumes:
      - name: data
        ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}
END
kubectl wait daemonset/churn --for=jsonpath={.status.numberReady}="$(kubectl get nodes -o name | wc -l)" --timeout=120s
kubectl delete daemonset/churn --cascade=foreground --timeout=120s
