keeps a limited history:
  - second: 50
    create CronJob/a: {spec: {schedule: &always '* * * * *', successfulJobsHistoryLimit: 1, jobTemplate: {spec: {template: {spec: {containers: [{name: main, image: 'exit:0'}]}}}}}}
    until: SawCompletedJob
  - until: SuccessfulDelete
forbids or replaces a running Job:
  - second: 50
    create CronJob/forbid: {spec: {schedule: *always, concurrencyPolicy: Forbid}}
    create CronJob/replace: {spec: {schedule: *always, concurrencyPolicy: Replace}}
    wait: 12s
  - second: 5
notices a deleted Job:
  - {second: 50, create CronJob/a: {spec: {schedule: *always, timeZone: Asia/Tokyo}}, wait: 12s}
  - {patch CronJob/a: {spec: {suspend: true}}, wait: 1s, delete Job: {propagationPolicy: Background}}
resumes within and beyond the starting deadline:
  - second: 50
    create CronJob/late: {spec: {schedule: *always, suspend: true, startingDeadlineSeconds: 5}}
    create CronJob/due: {spec: {schedule: *always, suspend: true}}
    wait: 17s
  - patch CronJob: {spec: {suspend: false}}
reports a date that never comes:
  - create CronJob/a: {spec: {schedule: '0 0 31 2 *'}}
