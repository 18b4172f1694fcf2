evicts a pod when its own device is tainted NoExecute:
  - create ResourceSlice/a: {spec: {devices: [{name: mine, taints: [{key: hot, effect: NoSchedule}]}, {name: other, taints: &broken [{key: broken, effect: NoExecute}]}]}}
  - create Pod/a: &pod {spec: {nodeName: n1, resourceClaims: [{name: gpu, resourceClaimName: a}]}}
  - create ResourceClaim/a:
      status:
        reservedFor: &reserved [{resource: pods, name: a, uid: $uid(Pod/a)}]
        allocation: {devices: {results: [{request: one, driver: example.com, pool: $ns, device: mine}]}}
  - expect Pod/a: &stays {metadata: {deletionTimestamp: null}}
  - patch ResourceSlice/a: &tainted {spec: {devices: [{name: mine, taints: *broken}]}}
  - expect Pod/a: &evicted {metadata: {deletionTimestamp: /./}, status: {conditions: [{reason: DeletionByDeviceTaintManager}]}}
evicts when the claim's toleration is over:
  - create ResourceSlice/a: *tainted
  - create Pod/a: *pod
  - create ResourceClaim/a: &tolerant
      status:
        reservedFor: *reserved
        allocation:
          devices:
            results: [{request: one, driver: example.com, pool: $ns, device: mine, tolerations: [{key: broken, operator: Exists, effect: NoExecute, tolerationSeconds: 4}]}]
  - expect Pod/a: *stays
  - wait: 4s
  - expect Pod/a: *evicted
calls the eviction off with the taint:
  - create ResourceSlice/a: *tainted
  - create Pod/a: *pod
  - create ResourceClaim/a: *tolerant
  - patch ResourceSlice/a: {spec: {devices: [{name: mine}]}}
  - wait: 5s
  - expect Pod/a: *stays
keeps a pod whose claim tolerates the taint for ever, in whichever order:
  - create ResourceSlice/a: *tainted
  - create Pod/a: *pod
  - create ResourceClaim/a:
      status:
        reservedFor: *reserved
        allocation:
          devices:
            results:
              - request: one
                driver: example.com
                pool: $ns
                device: mine
                tolerations: [{key: broken, operator: Exists, effect: NoExecute, tolerationSeconds: 4}, {operator: Exists, effect: NoExecute}]
  - wait: 5s
  - expect Pod/a: *stays
evicts after the shortest of several tolerations:
  - create ResourceSlice/a: *tainted
  - create Pod/a: *pod
  - create ResourceClaim/a:
      status:
        reservedFor: *reserved
        allocation:
          devices:
            results:
              - request: one
                driver: example.com
                pool: $ns
                device: mine
                tolerations: [{key: broken, operator: Exists, effect: NoExecute, tolerationSeconds: 600}, {operator: Exists, effect: NoExecute, tolerationSeconds: 4}]
  - wait: 5s
  - expect Pod/a: *evicted
