apiVersion: flowcontrol.apiserver.k8s.io/v1
resource: prioritylevelconfigurations
base:
  metadata: { name: mine }
  spec: { type: Limited, limited: { nominalConcurrencyShares: 10, limitResponse: { type: Queue, queuing: { queues: 64, handSize: 6, queueLengthLimit: 50 } } } }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: only one is exempt
    patch: { spec: { type: Exempt } }
    errors:
      - "spec.type: Invalid value: \"Exempt\": must be 'Exempt' if and only if `name` is 'exempt'"
      - 'spec.limited: Forbidden: must be nil if the type is not Limited'
  - name: queues
    patch: { spec: { limited: { limitResponse: { queuing: { queues: -1, handSize: -1, queueLengthLimit: -1 } } } } }
    errors:
      - 'spec.limited.limitResponse.queuing.queueLengthLimit: Invalid value: -1: must be positive'
      - 'spec.limited.limitResponse.queuing.queues: Invalid value: -1: must be positive'
      - 'spec.limited.limitResponse.queuing.handSize: Invalid value: -1: must be positive'
  - name: a hand that is too large
    patch: { spec: { limited: { limitResponse: { queuing: { queues: 512, handSize: 8 } } } } }
    errors:
      - 'spec.limited.limitResponse.queuing.handSize: Invalid value: 8: required entropy bits of deckSize 512 and handSize 8 should not be greater than 60'
  - name: shares
    patch: { spec: { limited: { nominalConcurrencyShares: -1, lendablePercent: 101, borrowingLimitPercent: -1, limitResponse: { type: Reject } } } }
    errors:
      - 'spec.limited.nominalConcurrencyShares: Invalid value: -1: must be a non-negative integer'
      - 'spec.limited.limitResponse.queuing: Forbidden: must be nil if limited.limitResponse.type is not Limited'
      - 'spec.limited.lendablePercent: Invalid value: 101: must be between 0 and 100, inclusive'
      - 'spec.limited.borrowingLimitPercent: Invalid value: -1: if specified, must be a non-negative integer'
  - name: the last resort stays
    patch: { metadata: { name: catch-all } }
    errors:
      - "spec: Invalid value: {\"type\":\"Limited\",\"limited\":{\"nominalConcurrencyShares\":10,\"limitResponse\":{\"type\":\"Queue\",\"queuing\":{\"queues\":64,\"handSize\":6,\"queueLengthLimit\":50}},\"lendablePercent\":0}}: spec of 'catch-all' must equal the fixed value"
