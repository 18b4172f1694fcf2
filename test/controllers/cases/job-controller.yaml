runs pods until enough have succeeded:
  - create Job/a: {spec: {completions: 3, parallelism: 2}}
  - exit Pod: 0
  - expect Job/a: {status: {succeeded: 2, active: 1}}
  - exit Pod: 0
  - expect Job/a: {status: {succeeded: 3, active: null, conditions: [{type: SuccessCriteriaMet}, {type: Complete, reason: CompletionsReached}]}}
  - events Job/a: [Normal Completed Job completed]
pauses after a failure, and gives up at the limit:
  - create Job/a: {spec: {backoffLimit: 1}}
  - exit Pod: 1
  - expect Pod: 1
  - wait: 11s
  - exit Pod: 1
  - expect Job/a: {status: {failed: 2, conditions: [{type: FailureTarget}, {type: Failed, reason: BackoffLimitExceeded}]}}
counts a pod that vanishes as failed:
  - create Job/a:
  - delete Pod:
  - expect Job/a: {status: {failed: 1}}
gives each index its host name, and a limit of its own:
  - create Job/a: {spec: {completionMode: Indexed, completions: 2, parallelism: 2, backoffLimitPerIndex: 0}}
  - expect Pod: [{spec: {hostname: a-0}}, {spec: {hostname: a-1}}]
  - exit Pod#0: 1
  - exit Pod#1: 0
  - expect Job/a: {status: {failedIndexes: '0', completedIndexes: '1', conditions: [{}, {reason: FailedIndexes}]}}
fails by its policy:
  - create Job/a: {spec: {podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]}}}
  - exit Pod: 42
  - events Job/a: ['Warning PodFailurePolicy Container main for pod $ns/a-.{5} failed with exit code 42 matching FailJob rule at index 0']
does not count what its policy ignores:
  - create Job/a: {spec: {backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: NotIn, values: [1]}}]}}}
  - exit Pod: 42
  - expect Job/a: {status: {failed: null, conditions: null}}
succeeds by its policy:
  - create Job/a: {spec: {completionMode: Indexed, completions: 2, parallelism: 2, successPolicy: {rules: [{succeededIndexes: '0'}]}}}
  - exit Pod#0: 0
  - wait: 2s
  - expect Job/a: {status: {conditions: [{}, {type: Complete, reason: SuccessPolicy}]}}
is suspended and resumed:
  - create Job/a:
  - patch Job/a: {spec: {suspend: true}}
  - expect Pod: 0
  - patch Job/a: {spec: {suspend: false}}
  - expect Job/a: {status: {active: 1, failed: null, conditions: [{type: Suspended, status: 'False', reason: JobResumed}]}}
ends at its deadline:
  - create Job/a: {spec: {activeDeadlineSeconds: 2}}
  - wait: 5s
  - events Job/a: [Warning DeadlineExceeded Job was active longer than specified deadline]
leaves the Job of another manager alone:
  - create Job/a: {spec: {managedBy: example.com/queue}}
  - expect Pod: 0
