deletes a Job after its time, pods first:
  - create Job/a:
      spec: {ttlSecondsAfterFinished: 4}
      status: &failed {startTime: $time(0), conditions: [{type: FailureTarget, status: 'True'}, {type: Failed, status: 'True', lastTransitionTime: $time(0)}]}
  - expect Job/a: &stays {metadata: {deletionTimestamp: null}}
  - wait: 4s
  - expect Job/a: &goes {metadata: {finalizers: [foregroundDeletion]}}
keeps a Job that has not ended:
  - create Job/a: {spec: {ttlSecondsAfterFinished: 0}}
  - expect Job/a: *stays
keeps a Job until it is given a time:
  - create Job/a: {status: *failed}
  - expect Job/a: *stays
  - patch Job/a: {spec: {ttlSecondsAfterFinished: 0}}
  - expect Job/a: *goes
goes by a time that was made longer:
  - create Job/a: {spec: {ttlSecondsAfterFinished: 4}, status: *failed}
  - patch Job/a: {spec: {ttlSecondsAfterFinished: 600}}
  - wait: 4s
  - expect Job/a: *stays
