# With the chart's defaults, an install mostly waits for probes, an uninstall for the grace period, and each full
# sync for five seconds. These values remove those waits on both sides, as a CI job would. No value removes the 15 s
# for which the first pod's init container looks for a Sentinel.
redis:
  config: {repl-diskless-sync-delay: 0}
  terminationGracePeriodSeconds: 1
  startupProbe: &probe {initialDelaySeconds: 0, periodSeconds: 1, successThreshold: 1, failureThreshold: 60}
  readinessProbe: *probe
sentinel:
  startupProbe: *probe
  readinessProbe: *probe
splitBrainDetection:
  readinessProbe: *probe
