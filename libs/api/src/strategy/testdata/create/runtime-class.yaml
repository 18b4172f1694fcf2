apiVersion: node.k8s.io/v1
resource: runtimeclasses
base:
  metadata: { name: gvisor }
  handler: runsc
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: a handler is a label
    patch: { handler: Run_SC }
    errors:
      - "handler: Invalid value: \"Run_SC\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
  - name: tolerations are told apart
    patch: { scheduling: { tolerations: [{ operator: Exists }, { operator: Exists }], nodeSelector: { a b: c } } }
    errors:
      - "scheduling.nodeSelector: Invalid value: \"a b\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
      - 'scheduling.tolerations[1]: Duplicate value: {"Key":"","Operator":"Exists","Value":"","Effect":"","TolerationSeconds":null}'
