apiVersion: batch/v1
resource: jobs
base:
  metadata: { name: many, namespace: default }
  spec: { completionMode: Indexed, completions: 5, parallelism: 2, template: { spec: { restartPolicy: Never, containers: [{ name: a, image: x }] } } }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: completions are needed
    patch: { spec: { completions: null } }
    errors:
      - 'spec.completions: Required value: when completion mode is Indexed'
  - name: limits per index
    patch: { spec: { maxFailedIndexes: 6 } }
    errors:
      - 'spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified'
      - 'spec.maxFailedIndexes: Invalid value: 6: must be less than or equal to completions'
  - name: success policies
    patch: { spec: { successPolicy: { rules: [{ succeededIndexes: '1,3-4', succeededCount: 4 }, { succeededIndexes: '4-2' }, {}, { succeededIndexes: '9' }] } } }
    errors:
      - 'spec.successPolicy.rules[0].succeededCount: Invalid value: 4: must be less than or equal to 3 (the number of indexes in the specified succeededIndexes field)'
      - 'spec.successPolicy.rules[1].succeededIndexes: Invalid value: "4-2": error parsing succeededIndexes: non-increasing order, previous: 4, current: 2'
      - 'spec.successPolicy.rules[2]: Required value: at least one of succeededCount or succeededIndexes must be specified'
      - 'spec.successPolicy.rules[3].succeededIndexes: Invalid value: "9": error parsing succeededIndexes: too large index: "9"'
  - name: failure policies
    patch: { spec: { podFailurePolicy: { rules: [{ action: FailIndex, onExitCodes: { operator: In, values: [2, 0, 2], containerName: z } }, { action: '', onPodConditions: [{ type: a b, status: Maybe }] }, { action: Ignore }] }, template: { spec: { restartPolicy: OnFailure } } } }
    errors:
      - 'spec.podFailurePolicy.rules[0].action: Invalid value: "FailIndex": requires the backoffLimitPerIndex to be set'
      - 'spec.podFailurePolicy.rules[0].onExitCodes.containerName: Invalid value: "z": must be one of the container or initContainer names in the pod template'
      - 'spec.podFailurePolicy.rules[0].onExitCodes.values[1]: Invalid value: 0: must not be 0 for the In operator'
      - 'spec.podFailurePolicy.rules[0].onExitCodes.values[2]: Duplicate value: 2'
      - 'spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [2,0,2]: must be ordered'
      - 'spec.podFailurePolicy.rules[1].action: Required value: valid values: ["Count" "FailIndex" "FailJob" "Ignore"]'
      - "spec.podFailurePolicy.rules[1].onPodConditions[0].type: Invalid value: \"a b\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'spec.podFailurePolicy.rules[1].onPodConditions[0].status: Unsupported value: "Maybe": supported values: "False", "True", "Unknown"'
      - 'spec.podFailurePolicy.rules[2]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required'
      - 'spec.template.spec.restartPolicy: Invalid value: "OnFailure": only "Never" is supported when podFailurePolicy is specified'
  - name: "somebody else's job"
    patch: { spec: { managedBy: nodomain } }
    errors:
      - 'spec.managedBy: Invalid value: "nodomain": must be a domain-prefixed path (such as "acme.io/foo")'
  - name: not without indexes
    patch: { spec: { completionMode: NonIndexed, backoffLimitPerIndex: 1, successPolicy: { rules: [] } } }
    errors:
      - 'spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode'
      - 'spec.successPolicy: Invalid value: {"Rules":[]}: requires indexed completion mode'
