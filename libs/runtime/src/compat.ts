/**
 * What `ORRERY_COMPAT=fef783f5` restores, where that release and `f18ee052` contradict each other. The upgrade guide's table is generated from it.
 * It gains no row for a later release, since defaults no longer change.
 */
export const earlierBehaviours = {
  ignoresKubeconfig: {
    now: 'Where no cluster runs in `./.orrery`, commands act on the one that `KUBECONFIG` names, also `orrery down`.',
    earlier: 'They act on `./.orrery`.',
    instead: '`--data .orrery`',
  },
  forgetsFlags: {
    now: 'A cluster [remembers the flags](clusters.md#remembered-options) of `orrery up`.',
    earlier: 'Flags apply to one start.',
    instead: '`--reset all`',
  },
  fixedDashboardPort: {
    now: 'The dashboard of a named or ephemeral cluster, or of one with `--port 0`, takes a free port.',
    earlier: 'It takes 6480 if that is free.',
    instead: '`--dashboard-port 6480`',
  },
  printsNoCommit: {
    now: '`orrery version` and `orrery upgrade` print the commits of builds.',
    earlier: 'They print the version, and the protocol versions.',
    instead: '`--json`',
  },
  envtestTakesNoCommand: {
    now: '`orrery envtest -- WORD` runs a command, unless that directory exists.',
    earlier: 'A single word is the directory to write.',
    instead: 'no `--`',
  },
  budgetEndsNoTrial: {
    now: 'The `--budget` of `orrery explore` ends the whole run.',
    earlier: 'The baseline, running trials and confirmations finish after it.',
    instead: 'a larger budget, with [`--strict`](explore.md#in-ci)',
  },
  exploresOnHost: {
    now: 'Beside `config/default`, `orrery explore` runs the operator [in its pod](explore-deployment.md).',
    earlier: 'It runs on the host.',
    instead: '`--deploy none`',
  },
  everyFaultFails: {
    now: '`testReconciler` only warns for `drift`, `recreate`, `lost-pod`, `lost-node` and `round-trip`.',
    earlier: 'It fails for them.',
    instead: '[`failOn`](controllers.md#finding-bugs)',
  },
  ignoresUnknownInstances: {
    now: '`cluster.crash` and `cluster.stop` reject a name that is not in `cluster.units`.',
    earlier: 'They do nothing.',
    instead: 'the name that the error suggests',
  },
  movesRealTimeClock: {
    now: 'A clock that follows the real time stays on it through a restore or a settle.',
    earlier: 'A restore sets it back, and a settle advances it.',
    instead: 'a start time',
  },
  noSimulatedMetrics: {
    now: 'Simulated pods have CPU and memory metrics, on which HPAs act.',
    earlier: 'They have none.',
    instead: '`--without metrics-server`, or the API server setting `simulatedMetrics: false`',
  },
  noRunChecks: {
    now: 'A simulated Job, Helm test or operator gets a Warning event and a log line if it did not run.',
    earlier: 'It passes silently.',
    instead: '[an exemption](simulated-pods.md#containers-that-did-not-run)',
  },
  defaultClassWins: {
    now: 'With simulated pods, a PVC without a class [binds to a PV without one](../differences.md#volumes).',
    earlier: 'It gets a new volume of the default class.',
    instead: '`storageClassName: orrery-local`',
  },
} as const;

let warnedOf: string | undefined;

/** Whether this process is to behave as `fef783f5` did. */
export function keepsEarlier(_behaviour: keyof typeof earlierBehaviours): boolean {
  const release = process.env.ORRERY_COMPAT;
  if (!release || /^f18ee052?$/.test(release)) return false;
  if (/^fef783f5?$/.test(release)) return true;
  if (warnedOf !== release)
    process.emitWarning(`ORRERY_COMPAT takes fef783f5; "${release}" is ignored`, 'OptionWarning');
  warnedOf = release;
  return false;
}
