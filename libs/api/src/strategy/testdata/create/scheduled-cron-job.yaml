apiVersion: batch/v1
resource: cronjobs
base:
  metadata: { name: nightly, namespace: default }
  spec: { schedule: '0 3 * * *', jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: x }] } } } } }
cases:
  - name: a plain one is fine
    patch: {}
    errors: []
  - name: names and steps
    patch: { spec: { schedule: '*/15 0-6/2 1,15 JAN-mar mon' } }
    errors: []
  - name: descriptors
    patch: { spec: { schedule: '@every 1h30m' } }
    errors: []
  - name: too few fields
    patch: { spec: { schedule: '1 2 3' } }
    errors:
      - 'spec.schedule: Invalid value: "1 2 3": expected exactly 5 fields, found 3: [1 2 3]'
  - name: out of range
    patch: { spec: { schedule: '60 * * * *' } }
    errors:
      - 'spec.schedule: Invalid value: "60 * * * *": end of range (60) above maximum (59): 60'
  - name: backwards
    patch: { spec: { schedule: '5-3 * * * *' } }
    errors:
      - 'spec.schedule: Invalid value: "5-3 * * * *": beginning of range (5) beyond end of range (3): 5-3'
  - name: not a number
    patch: { spec: { schedule: 'x * * * *' } }
    errors:
      - 'spec.schedule: Invalid value: "x * * * *": failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax'
  - name: an unknown descriptor
    patch: { spec: { schedule: '@sometimes' } }
    errors:
      - 'spec.schedule: Invalid value: "@sometimes": unrecognized descriptor: @sometimes'
  - name: a zone in the schedule
    patch: { spec: { schedule: 'TZ=UTC 0 3 * * *' } }
    errors:
      - 'spec.schedule: Invalid value: "TZ=UTC 0 3 * * *": cannot use TZ or CRON_TZ in schedule, use timeZone field instead'
  - name: zones
    patch: { spec: { timeZone: Europe/Berlin } }
    errors: []
  - name: an unknown zone
    patch: { spec: { timeZone: Mars/Olympus } }
    errors:
      - 'spec.timeZone: Invalid value: "Mars/Olympus": unknown time zone Mars/Olympus'
  - name: an abbreviation that only ICU knows
    patch: { spec: { timeZone: BST } }
    errors:
      - 'spec.timeZone: Invalid value: "BST": unknown time zone BST'
  - name: no zone
    patch: { spec: { timeZone: '' } }
    errors:
      - 'spec.timeZone: Invalid value: "": timeZone must be nil or non-empty string'
  - name: "the machine's own zone"
    patch: { spec: { timeZone: Local } }
    errors:
      - 'spec.timeZone: Invalid value: "Local": timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones'
  - name: jobs get their selectors
    patch: { spec: { jobTemplate: { spec: { manualSelector: true, selector: { matchLabels: { a: b } } } } } }
    errors:
      - 'spec.jobTemplate.spec.selector: Invalid value: {"matchLabels":{"a":"b"}}: `selector` will be auto-generated'
      - 'spec.jobTemplate.spec.manualSelector: Unsupported value: true: supported values: "nil", "false"'
