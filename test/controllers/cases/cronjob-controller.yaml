starts only the last of the runs that it has missed:
  - create CronJob/a: &late {status: {lastScheduleTime: '2020-01-01T00:00:00Z'}}
  - expect Job: [{metadata: {name: '/^a-\d{8}$/', annotations: {batch.kubernetes.io/cronjob-scheduled-timestamp: '/-01-01T00:00:00Z$/'}}}]
  - expect CronJob/a: {status: {active: [{kind: Job}]}}
reads the schedule in its time zone:
  - create CronJob/a: {spec: {timeZone: Asia/Kolkata, suspend: true}}
  - patch CronJob/a: *late
  - expect Job: 0
  - patch CronJob/a: {spec: {suspend: false}}
  - expect CronJob/a: {status: {lastScheduleTime: '/-12-31T18:30:00Z$/'}}
skips a run after its starting deadline:
  - create CronJob/a: {spec: {schedule: '0 0 1 6 *', startingDeadlineSeconds: 60}}
  - patch CronJob/a: *late
  - expect Job: 0
starts no second run under Forbid:
  - create CronJob/a: {spec: {concurrencyPolicy: Forbid}}
  - create Job/old: {owner: CronJob/a}
  - patch CronJob/a: &busy {status: {lastScheduleTime: '2020-01-01T00:00:00Z', active: [{namespace: $ns, name: old, uid: $uid(Job/old)}]}}
  - expect Job: 1
  - events CronJob/a: [Normal JobAlreadyActive Not starting job because prior execution is running and concurrency policy is Forbid]
ends the running one under Replace:
  - create CronJob/a: {spec: {concurrencyPolicy: Replace}}
  - create Job/old: {owner: CronJob/a}
  - patch CronJob/a: *busy
  - expect Job: [{metadata: {name: /^a-/}}]
forgets a Job that has gone:
  - create CronJob/a: *late
  - delete Job: {propagationPolicy: Background}
  - expect CronJob/a: {status: {active: null}}
  - events CronJob/a: ['Normal MissingJob Active job went missing: a-\d+']
keeps the newest of its history:
  - create CronJob/a: {spec: {failedJobsHistoryLimit: 1}}
  - create Job/new: {owner: CronJob/a, status: {startTime: $time(-10), conditions: &failed [{type: FailureTarget, status: 'True'}, {type: Failed, status: 'True'}]}}
  - create Job/old: {owner: CronJob/a, status: {startTime: $time(-20), conditions: *failed}}
  - expect Job: [{metadata: {name: new}}]
