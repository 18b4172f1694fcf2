apiVersion: apps/v1
resource: controllerrevisions
base:
  metadata: { name: web-1, namespace: default }
  data: { a: b }
  revision: 1
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: state is needed
    patch: { data: null, revision: -1 }
    errors:
      - 'revision: Invalid value: -1: must be greater than or equal to 0'
      - 'data: Required value: data is mandatory'
