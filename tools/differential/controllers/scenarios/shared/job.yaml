completes and expires:
  - create Job/a: {spec: {completions: 3, parallelism: 2, template: {metadata: {annotations: {script: 'exit:0'}}}}}
  - patch Job/a: {spec: {ttlSecondsAfterFinished: 1}}
backs off until its limit:
  - create Job/a: {spec: {backoffLimit: 1, template: {metadata: {annotations: {script: 'exit:1'}}}}}
  - until: BackoffLimitExceeded
counts restarts against its limit:
  - create Job/a: {spec: {backoffLimit: 2, template: {spec: {restartPolicy: OnFailure}}}}
  - script Pod: restarts:1
  - script Pod: restarts:2
fails at its deadline once its pods are gone:
  - create Job/a: {spec: {activeDeadlineSeconds: 12, template: &lingering {metadata: {annotations: {script: linger}}}}}
  - until: DeadlineExceeded
  - script Pod: null
is suspended and resumed:
  - create Job/a: {spec: {suspend: true}}
  - patch Job/a: {spec: {suspend: false}}
  - patch Job/a: {spec: {suspend: true}}
limits failures for each index:
  - create Job/a: {spec: {completionMode: Indexed, completions: 3, parallelism: 3, backoffLimitPerIndex: 0}}
  - script Pod#1: exit:1
  - {script Pod#0: 'exit:0', script Pod#2: 'exit:0'}
succeeds by its success policy:
  - create Job/a: {spec: {completionMode: Indexed, completions: 2, parallelism: 2, successPolicy: {rules: [{succeededIndexes: '0'}]}}}
  - script Pod#0: exit:0
fails by an exit code:
  - create Job/a: {spec: {podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]}}}
  - script Pod: exit:42
replaces a pod only when it has failed:
  - create Job/a: {spec: {podReplacementPolicy: Failed, template: *lingering}}
  - delete Pod: {}
  - {script Pod: null, wait: 14s}
lowers its parallelism:
  - create Job/a: {spec: {parallelism: 3}}
  - patch Job/a: {spec: {parallelism: 1}}
  - delete Job/a: {}
is left to another controller:
  - create Job/a: {spec: {managedBy: example.com/queue}}
