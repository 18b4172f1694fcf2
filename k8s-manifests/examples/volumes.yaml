# A diary that outlives its pod, on a volume of the default class:
#   kubectl apply -f volumes.yaml && kubectl rollout status statefulset/diary
#   kubectl delete pod diary-0 && kubectl rollout status statefulset/diary
#   kubectl exec diary-0 -- cat /data/starts        # two lines
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: diary
spec:
  selector:
    matchLabels: { app: diary }
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
  template:
    metadata:
      labels: { app: diary }
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: { runAsUser: 1000, fsGroup: 2000 }
      containers:
        - name: diary
          image: orrery.local/hello:1
          command: [sh, -c, 'date >> /data/starts; exec sleep 1000000']
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 100Mi }
