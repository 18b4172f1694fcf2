apiVersion: policy/v1
resource: poddisruptionbudgets
base:
  metadata: { name: web, namespace: default }
  spec: { minAvailable: 1 }
cases:
  - name: conditions and counts
    patch: { status: { disruptionsAllowed: -1, conditions: [{ type: a b, status: Maybe, reason: '1x', lastTransitionTime: '2026-01-01T00:00:00Z' }, { type: ok, status: 'True' }, { type: ok, status: 'True', reason: R, lastTransitionTime: '2026-01-01T00:00:00Z' }] } }
    errors:
      - "status.conditions[0].type: Invalid value: \"a b\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'status.conditions[0].status: Unsupported value: "Maybe": supported values: "False", "True", "Unknown"'
      - "status.conditions[0].reason: Invalid value: \"1x\": a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?')"
      - 'status.conditions[1].lastTransitionTime: Required value'
      - 'status.conditions[1].reason: Required value'
      - 'status.conditions[2].type: Duplicate value: "ok"'
      - 'status.disruptionsAllowed: Invalid value: -1: must be greater than or equal to 0'
