starts and stops pods in order:
  - create StatefulSet/a: {spec: {replicas: 3, serviceName: db, template: {metadata: {annotations: {script: unready}}}}}
  - script Pod/a-0: linger
  - patch StatefulSet/a: {spec: {replicas: 0}}
starts pods in parallel from an ordinal:
  - create StatefulSet/a: {spec: {replicas: 2, podManagementPolicy: Parallel, ordinals: {start: 5}}}
  - patch StatefulSet/a: {spec: {ordinals: {start: 6}}}
rolls out down to the partition:
  - create StatefulSet/a: {spec: {replicas: 2, updateStrategy: {rollingUpdate: {partition: 1}}}}
  - image StatefulSet/a: hello:2
  - patch StatefulSet/a: {spec: {updateStrategy: {rollingUpdate: {partition: 0}}}}
stays stuck after a rollback of a broken template:
  - create StatefulSet/a: {spec: {replicas: 2}}
  - image StatefulSet/a: unready
  - image StatefulSet/a: hello:1
updates a failed pod under OnDelete:
  - create StatefulSet/a: {spec: {updateStrategy: {type: OnDelete}}}
  - image StatefulSet/a: hello:2
  - script Pod/a-0: exit:1
retains its claims:
  - create StatefulSet/a:
      spec:
        template: &placed {spec: {nodeName: worker}}
        volumeClaimTemplates: &claims [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  - delete StatefulSet/a: {}
deletes its claims by policy:
  - create StatefulSet/a: {spec: {replicas: 2, template: *placed, volumeClaimTemplates: *claims, persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}}}
  - patch StatefulSet/a: {spec: {replicas: 1}}
  - delete StatefulSet/a: {}
reports a pod that cannot be created:
  - create StatefulSet/a: {spec: {template: {spec: {priorityClassName: missing}}}}
