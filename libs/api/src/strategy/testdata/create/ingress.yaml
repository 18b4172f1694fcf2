apiVersion: networking.k8s.io/v1
resource: ingresses
base:
  metadata: { name: web, namespace: default }
  spec: { rules: [{ host: a.example.com, http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] } }] }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: rules or a backend
    patch: { spec: { rules: null } }
    errors:
      - 'spec: Invalid value: null: either `defaultBackend` or `rules` must be specified'
  - name: hosts are names
    patch: { spec: { rules: [{ host: '10.0.0.1' }, { host: '*.example.com' }, { host: 'a.*.com' }, { host: UPPER }] } }
    errors:
      - 'spec.rules[0].host: Invalid value: "10.0.0.1": must be a DNS name, not an IP address'
      - "spec.rules[2].host: Invalid value: \"a.*.com\": a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
      - "spec.rules[3].host: Invalid value: \"UPPER\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  - name: paths have a type
    patch: { spec: { rules: [{ http: { paths: [{ path: /, backend: { service: { name: web, port: { number: 80 } } } }] } }] } }
    errors:
      - 'spec.rules[0].http.paths[0].pathType: Required value: pathType must be specified'
  - name: paths are absolute and plain
    patch: { spec: { rules: [{ http: { paths: [{ path: a//b/.., pathType: Exact, backend: { service: { name: web, port: { name: http } } } }] } }] } }
    errors:
      - 'spec.rules[0].http.paths[0].path: Invalid value: "a//b/..": must be an absolute path'
      - "spec.rules[0].http.paths[0].path: Invalid value: \"a//b/..\": must not contain '//'"
      - "spec.rules[0].http.paths[0].path: Invalid value: \"a//b/..\": cannot end with '/..'"
  - name: one backend
    patch: { spec: { defaultBackend: { service: { name: web, port: { number: 80 } }, resource: { kind: Bucket, name: b } } } }
    errors:
      - 'spec.defaultBackend: Invalid value: "": cannot set both resource and service backends'
  - name: backends have ports
    patch: { spec: { defaultBackend: { service: { name: web } } } }
    errors:
      - 'spec.defaultBackend: Required value: port name or number is required'
  - name: ports by number or by name
    patch: { spec: { defaultBackend: { service: { name: Web, port: { name: http, number: 80 } } } } }
    errors:
      - "spec.defaultBackend.service.name: Invalid value: \"Web\": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
      - 'spec.defaultBackend: Invalid value: "": cannot set both port name & port number'
  - name: resources are named
    patch: { spec: { defaultBackend: { resource: { apiGroup: Example.com, kind: '', name: a/b } } } }
    errors:
      - "spec.defaultBackend.resource.apiGroup: Invalid value: \"Example.com\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
      - 'spec.defaultBackend.resource.kind: Required value'
      - "spec.defaultBackend.resource.name: Invalid value: \"a/b\": may not contain '/'"
  - name: TLS hosts and secrets
    patch: { spec: { tls: [{ hosts: ['*', ok.example.com], secretName: Bad_Name }] } }
    errors:
      - "spec.tls[0].hosts[0]: Invalid value: \"*\": a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
      - "spec.tls[0].secretName: Invalid value: \"Bad_Name\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  - name: two classes that differ
    patch: { metadata: { annotations: { kubernetes.io/ingress.class: a } }, spec: { ingressClassName: b } }
    errors:
      - 'annotations.kubernetes.io/ingress.class: Invalid value: "a": must match `ingressClassName` when both are specified'
  - name: no paths
    patch: { spec: { rules: [{ http: { paths: [] } }] } }
    errors:
      - 'spec.rules[0].http.paths: Required value'
