makes a claim from the template, and names it in the pod:
  - create ResourceClaimTemplate/gpu:
  - wait: 1s
  - create Pod/a: &pod {spec: {resourceClaims: [{name: one, resourceClaimTemplateName: gpu}]}}
  - expect ResourceClaim: [{metadata: {annotations: {resource.kubernetes.io/pod-claim-name: one}, ownerReferences: [{uid: $uid(Pod/a)}]}}]
  - expect Pod/a: {status: {resourceClaimStatuses: [{name: one, resourceClaimName: /^a-one-/}]}}
waits for a template that is missing:
  - create Pod/a: *pod
  - events Pod/a: ['Warning FailedResourceClaimCreation PodResourceClaim one: resource claim template "gpu": .* not found']
  - create ResourceClaimTemplate/gpu:
  - wait: 3s
  - expect ResourceClaim: 1
deletes the claim when its pod has ended:
  - create ResourceClaimTemplate/gpu:
  - wait: 1s
  - create Pod/a: *pod
  - exit Pod: 0
  - expect ResourceClaim: 0
