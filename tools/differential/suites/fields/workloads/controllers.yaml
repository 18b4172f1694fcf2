name: controllers
steps:
  - path: /apis/apps/v1/namespaces/$NAMESPACE/deployments
    verb: create
    store: true
    bodies:
      name with a dot:
        metadata: {name: a.b, labels: &labels {app: a}}
        spec: &spec
          selector: {matchLabels: *labels}
          template: &template {metadata: {labels: *labels}, spec: {containers: [{name: a, image: a}]}}
  - path: /apis/apps/v1/namespaces/$NAMESPACE/deployments/a.b/status
    verb: merge
    bodies: {metadata through status: {metadata: {labels: {app: b}, annotations: {a: b}}}}
  - path: /apis/apps/v1/namespaces/$NAMESPACE/statefulsets
    verb: create
    bodies:
      nameless claim template:
        metadata: &a {name: a}
        spec: {<<: *spec, volumeClaimTemplates: [{spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100m}}}}]}
      claim templates of one name:
        metadata: *a
        spec: {<<: *spec, volumeClaimTemplates: [{metadata: *a, spec: *claim}, {metadata: *a, spec: *claim}]}
  - path: replicationcontrollers
    verb: create
    bodies: {malformed selector: {metadata: *a, spec: {selector: {my app: a}, template: *template}}}
  - path: /apis/policy/v1/namespaces/$NAMESPACE/poddisruptionbudgets
    verb: create
    bodies: {no DNS name: {metadata: {name: 'Shop:web'}, spec: {minAvailable: 1}}}
  - path: /apis/autoscaling/v2/namespaces/$NAMESPACE/horizontalpodautoscalers
    verb: create
    bodies:
      no policies:
        metadata: *a
        spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, behavior: {scaleUp: {policies: []}}}
---
name: job
steps:
  - path: /apis/batch/v1/namespaces/$NAMESPACE/jobs
    verb: create
    store: true
    bodies: {job: {metadata: {name: a}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}}
  - path: /apis/batch/v1/namespaces/$NAMESPACE/jobs/a
    verb: strategic
    bodies: {new image: {spec: {template: {spec: {containers: [{name: a, image: b}]}}}}}
  - path: /apis/batch/v1/namespaces/$NAMESPACE/jobs/a/status
    verb: merge
    bodies:
      only Complete: {status: {conditions: [&complete {type: Complete, status: 'True'}]}}
      only Failed: {status: {conditions: [&failed {type: Failed, status: 'True'}], active: 1, terminating: 1}}
      both: {status: {conditions: [*complete, *failed], uncountedTerminatedPods: {failed: [a]}}}
      ends before it starts: {status: {startTime: '2020-01-02T00:00:00Z', completionTime: '2020-01-01T00:00:00Z'}}
---
name: schedules
steps:
  - path: /apis/batch/v1/namespaces/$NAMESPACE/cronjobs
    verb: create
    store: true
    bodies:
      cron job:
        metadata: {name: a}
        spec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}}
  - path: /apis/batch/v1/namespaces/$NAMESPACE/cronjobs/a
    verb: merge
    bodies:
      seconds: {spec: {schedule: '0 0 12 * * ?'}}
      Sunday as 7: {spec: {schedule: '0 0 * * 7'}}
      last day: {spec: {schedule: '0 0 L * *'}}
      over midnight: {spec: {schedule: '0 22-2 * * *'}}
      zero step: {spec: {schedule: '*/0 * * * *'}}
      day zero: {spec: {schedule: '0 0 0 * *'}}
      trailing comma: {spec: {schedule: '1, * * * *'}}
      reboot: {spec: {schedule: '@reboot'}}
      interval: {spec: {schedule: '@every 90m'}}
      interval in days: {spec: {schedule: '@every 1d'}}
      inline zone: {spec: {schedule: 'CRON_TZ=UTC 0 0 * * *'}}
      local zone: {spec: {timeZone: local}}
      offset as zone: {spec: {timeZone: UTC+2}}
