/** Where 0.1.0 and 0.2.0 contradict each other. */
const untilFirst = {
  ignoresKubeconfig: {
    now: 'Where no cluster runs in `./.orrery`, commands act on the one that `KUBECONFIG` names, also `orrery down`.',
    earlier: 'They act on `./.orrery`.',
    instead: '`--data .orrery`',
  },
  forgetsFlags: {
    now: 'A cluster [remembers the flags](../guides/clusters.md#remembered-options) of `orrery up`.',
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
    instead: 'a larger budget, with [`--strict`](../guides/explore.md#in-ci)',
  },
  exploresOnHost: {
    now: 'Beside `config/default`, `orrery explore` runs the operator [in its pod](../guides/explore-deployment.md).',
    earlier: 'It runs on the host.',
    instead: '`--deploy none`',
  },
  everyFaultFails: {
    now: '`testReconciler` only warns for `drift`, `recreate`, `lost-pod`, `lost-node` and `round-trip`.',
    earlier: 'It fails for them.',
    instead: '[`failOn`](../guides/controllers.md#finding-bugs)',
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
    instead: '[an exemption](../guides/simulated-pods.md#containers-that-did-not-run)',
  },
  defaultClassWins: {
    now: 'With simulated pods, a PVC without a class [binds to a PV without one](../differences.md#volumes).',
    earlier: 'It gets a new volume of the default class.',
    instead: '`storageClassName: orrery-local`',
  },
} as const;

/** Where 0.2.0 and 0.3.0 do. Results that were corrected towards upstream's are not among them. */
const untilSecond = {
  ignoresForeignFlags: {
    now: 'A flag that the command lacks is an error if it would change the result, as `-n` would for `orrery events`.',
    earlier: 'It is ignored, with a warning.',
    instead: "`--` before a client's command, or no such flag",
  },
  noVerificationEvents: {
    now: 'Simulated pods get the Event `Simulated`, and Jobs can get the Warning `NotVerified`.',
    earlier: 'They get neither.',
    instead: '[an exemption](../guides/simulated-pods.md#containers-that-did-not-run)',
  },
  unrunExecPasses: {
    now: "With `--run-strict`, a `kubectl exec` that did not run exits with 127, as does a local binary's probe or hook.",
    earlier: 'It succeeds.',
    instead: 'an exemption',
  },
  fewerExploreChecks: {
    now: '`orrery explore` has situations, generated updates and further checks that fail a `--strict` run.',
    earlier: 'It leaves them out, except with `--require-core`.',
    instead: '[`--accepted`](../guides/explore.md#in-ci)',
  },
  acceptsNoBreakSpaces: {
    now: 'A YAML file that is indented with no-break spaces is an error.',
    earlier: 'They become part of its keys.',
    instead: 'ordinary spaces',
  },
} as const;

/** Where 0.3.0 and 0.4.0 do. */
const untilThird = {
  sendsAsPromise: {
    now: "A service's `client.send` emits every response of the handler, and fails with the object of an `RpcException`, [as on Nest](../guides/own-service.md#compared-with-nests-nats-transport).",
    earlier: 'It emits only the last response, and fails with an `Error`.',
    instead: '`client.sendAsync`',
  },
} as const;

/** Where 0.4.0 and 0.5.0 do. */
const untilFourth = {
  damagedMemberStops: {
    now: 'A storage member with a damaged WAL [repairs itself](../guides/storage.md#damaged-disks) from the other members.',
    earlier: 'It stops, and must be replaced by hand.',
    instead: 'nothing: the damaged files are kept',
  },
  compactionsStopShort: {
    now: 'A compaction waits until the registry log has its revision, and fails after two seconds.',
    earlier: 'It reports success, but compacts only as far as the registry log has got.',
    instead: 'repeat the compaction when NATS works',
  },
  unusableImagesLoad: {
    now: '`orrery image load` and `orrery image build` fail unless every reachable node has the image.',
    earlier: 'They warn, and report success.',
    instead: 'what the error names, such as disk space or an image for the platform of the nodes',
  },
  unreadableStreamsPass: {
    now: '`orrery status --check` fails while it cannot read an event stream.',
    earlier: 'It only warns, unless a NATS server is unhealthy.',
    instead: 'a retry, since a stream is unreadable during its leader election',
  },
} as const;

const fromThird = { ...untilThird, ...untilFourth };

type Behaviour = keyof typeof untilFirst | keyof typeof untilSecond | keyof typeof fromThird;

/**
 * What `ORRERY_COMPAT` restores, by the last release that behaved so. The tables of docs/reference/release-changes.md are generated from it, so its
 * links are relative to that page.
 */
export const earlierBehaviours = {
  '0.4.0': untilFourth,
  '0.3.0': untilThird,
  '0.2.0': untilSecond,
  '0.1.0': untilFirst,
};

/** The values of the variable, oldest first. A release also has the behaviours that later ones still had. */
const releases = [
  { names: /^(v?0\.1(\.0)?|fef783f5?)$/, behaviours: { ...untilFirst, ...untilSecond, ...fromThird } },
  { names: /^(v?0\.2(\.0)?|f18ee052?)$/, behaviours: { ...untilSecond, ...fromThird } },
  { names: /^(v?0\.3(\.0)?|a5dd8dab?)$/, behaviours: fromThird },
  { names: /^(v?0\.4(\.0)?|320aacd4?)$/, behaviours: untilFourth },
  { names: /^v?0\.5(\.0)?$/, behaviours: {} },
];

let warnedOf: string | undefined;

/** Whether the release that `ORRERY_COMPAT` names had this behaviour. */
export function keepsEarlier(behaviour: Behaviour): boolean {
  const name = process.env.ORRERY_COMPAT;
  if (!name) return false;
  const release = releases.find(({ names }) => names.test(name));
  if (release) return behaviour in release.behaviours;
  if (warnedOf !== name)
    process.emitWarning(
      `ORRERY_COMPAT takes a release, such as 0.2.0 or fef783f5; "${name}" is ignored`,
      'OptionWarning',
    );
  warnedOf = name;
  return false;
}
