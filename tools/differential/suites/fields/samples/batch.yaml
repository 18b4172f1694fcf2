apiVersion: batch/v1
kind: Job
metadata: {name: finished}
spec:
  parallelism: 2
  completions: 2
  backoffLimit: 3
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 60
  podReplacementPolicy: TerminatingOrFailed
  template:
    spec: {containers: [{name: task, image: 'task:1'}], restartPolicy: OnFailure}
status:
  startTime: '2020-01-01T00:00:00Z'
  completionTime: '2020-01-01T00:01:00Z'
  succeeded: 2
  failed: 1
  ready: 0
  terminating: 0
  conditions:
    - {type: SuccessCriteriaMet, status: 'True', lastTransitionTime: '2020-01-01T00:00:00Z'}
    - {type: Complete, status: 'True', reason: CompletionsReached, lastTransitionTime: '2020-01-01T00:00:00Z'}
---
apiVersion: batch/v1
kind: Job
metadata: {name: indexed}
spec:
  completionMode: Indexed
  parallelism: 8
  completions: 8
  backoffLimitPerIndex: 1
  maxFailedIndexes: 2
  managedBy: example.org/queue
  successPolicy: {rules: [{succeededIndexes: '0,2-5', succeededCount: 4}]}
  podFailurePolicy:
    rules:
      - {action: FailIndex, onExitCodes: {containerName: task, operator: In, values: [1, 42]}}
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: 'True'}]}
  template:
    spec: {containers: [{name: task, image: 'task:1'}], restartPolicy: Never}
status:
  startTime: '2020-01-01T00:00:00Z'
  active: 2
  ready: 1
  succeeded: 3
  failed: 2
  completedIndexes: 0-2
  failedIndexes: '7'
  uncountedTerminatedPods: {succeeded: [pod-3], failed: [pod-4]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: suspended}
spec:
  suspend: true
  manualSelector: true
  selector: {matchLabels: {app: task}}
  template:
    metadata: {labels: {app: task}}
    spec:
      containers: [{name: task, image: 'task:1', resources: {requests: {cpu: 100m}}}]
      restartPolicy: Never
      nodeSelector: {pool: batch}
      tolerations: [{key: batch, operator: Exists}]
status:
  conditions: [{type: Suspended, status: 'True', reason: JobSuspended, lastTransitionTime: '2020-01-01T00:00:00Z'}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: '*/15 8-18 * * MON-FRI'
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 2
  failedJobsHistoryLimit: 2
  suspend: false
  jobTemplate:
    metadata: {labels: {app: report}}
    spec:
      backoffLimit: 1
      template:
        spec: {containers: [{name: report, image: 'report:1'}], restartPolicy: Never}
status:
  active: [{apiVersion: batch/v1, kind: Job, name: report-1}]
  lastScheduleTime: '2020-01-01T08:15:00Z'
  lastSuccessfulTime: '2020-01-01T08:01:00Z'
