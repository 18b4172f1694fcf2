apiVersion: batch/v1
resource: jobs
base:
  metadata: { name: once, namespace: default }
  spec: { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: x }] } } }
  status: { startTime: '2026-01-01T00:00:00Z', active: 1, succeeded: 1, failed: 1 }
cases:
  - name: it goes on
    patch: { status: { active: 0, ready: 0 } }
    errors: []
  - name: counters count up
    patch: { status: { succeeded: 0, failed: 0, active: -1 } }
    errors:
      - 'status.active: Invalid value: -1: must be greater than or equal to 0'
      - 'status.failed: Invalid value: 0: cannot decrease the failed counter'
      - 'status.succeeded: Invalid value: 0: cannot decrease the succeeded counter'
  - name: it completes
    patch: { status: { active: 0, completionTime: '2026-01-01T00:01:00Z', conditions: [{ type: SuccessCriteriaMet, status: 'True' }, { type: Complete, status: 'True' }] } }
    errors: []
  - name: complete without reason
    patch: { status: { conditions: [{ type: Complete, status: 'True' }] } }
    errors:
      - 'status.completionTime: Required value: completionTime is required for Complete jobs'
      - 'status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition'
      - 'status.active: Invalid value: 1: active>0 is invalid for finished job'
  - name: failed without reason
    patch: { status: { active: 0, conditions: [{ type: Failed, status: 'True' }] } }
    errors:
      - 'status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition'
  - name: both at once
    patch: { status: { active: 0, conditions: [{ type: Failed, status: 'True' }, { type: FailureTarget, status: 'True' }, { type: SuccessCriteriaMet, status: 'True' }] } }
    errors:
      - 'status.conditions: Invalid value: cannot set SuccessCriteriaMet=True and Failed=true conditions'
      - 'status.conditions: Invalid value: cannot set SuccessCriteriaMet=True and FailureTarget=true conditions'
  - name: indexes of a job without any
    patch: { status: { completedIndexes: '1', failedIndexes: '2' } }
    errors:
      - 'status.completedIndexes: Invalid value: "1": error parsing completedIndexes: too large index: "1"'
      - 'status.completedIndexes: Invalid value: "1": cannot set non-empty completedIndexes when non-indexed completion mode'
      - 'status.failedIndexes: Invalid value: "2": cannot set non-null failedIndexes when backoffLimitPerIndex is null'
  - name: time runs forward
    patch: { status: { startTime: '2026-01-01T00:00:09Z', completionTime: '2026-01-01T00:00:01Z' } }
    errors:
      - 'status.completionTime: Invalid value: "2026-01-01T00:00:01Z": cannot set completionTime when there is no Complete=True condition'
      - 'status.completionTime: Invalid value: "2026-01-01T00:00:01Z": must be equal to or after `startTime`'
      - 'status.startTime: Invalid value: "2026-01-01T00:00:09Z": field is immutable for unsuspended job once set'
