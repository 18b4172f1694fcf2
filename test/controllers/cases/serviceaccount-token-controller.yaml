fills a Secret that asks for a token:
  - create ServiceAccount/a:
  - create Secret/a: &token {type: kubernetes.io/service-account-token, metadata: {annotations: {kubernetes.io/service-account.name: a}}}
  - expect Secret/a:
      metadata: {annotations: {kubernetes.io/service-account.uid: $uid(ServiceAccount/a)}}
      data: {token: /^ZXlK/, ca.crt: /^LS0t/, namespace: /./}
deletes the token with its account:
  - create ServiceAccount/a:
  - create Secret/a: *token
  - delete ServiceAccount/a:
  - expect Secret: 0
deletes the token of an earlier account of the name:
  - create ServiceAccount/a:
  - create Secret/a: *token
  - patch Secret/a: {metadata: {annotations: {kubernetes.io/service-account.uid: earlier}}}
  - expect Secret: 0
strikes a deleted token from its account:
  - create ServiceAccount/a: {secrets: [{name: a}, {name: b}]}
  - create Secret/a: *token
  - delete Secret/a:
  - expect ServiceAccount/a: {secrets: [{name: b}]}
