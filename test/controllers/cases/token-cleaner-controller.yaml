deletes a token when it expires:
  - create Secret/a: {metadata: &system {namespace: kube-system}, type: &type bootstrap.kubernetes.io/token, stringData: {expiration: $time(4)}}
  - expect Secret/a: 1
  - wait: 4s
  - expect Secret/a: 0
deletes a token whose end cannot be read:
  - create Secret/a: {metadata: *system, type: *type, stringData: {expiration: tomorrow}}
  - expect Secret/a: 0
keeps a token without an end:
  - create Secret/a: {metadata: *system, type: *type}
  - expect Secret/a: 1
keeps Secrets of other types and namespaces:
  - create Secret/a: {metadata: *system, stringData: {expiration: $time(-5)}}
  - create Secret/b: {type: *type, stringData: {expiration: $time(-5)}}
  - expect Secret/a: 1
  - expect Secret/b: 1
