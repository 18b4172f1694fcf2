import type { ClusterSpec } from '../spec/cluster-spec.ts';

/** The ways to start a cluster other than `orrery up`, with their names in the manual. */
export const startModes = {
  fork: '`fork`',
  realFork: '`fork --volumes`',
  file: '`up --from`',
  restore: '`restore`',
  deployment: '`deployment write`',
  test: '`startCluster()`',
  kind: '`kind`',
  envtest: '`envtest`',
  join: '`join`',
  server: '`join --control-plane`',
} as const;

interface RunMode {
  /** In the manual. */
  readonly title: string;
  /** Left out: the host or the data directory decides. */
  readonly holds?: (spec: ClusterSpec) => unknown;
}

/** What a cluster of `orrery up` can be, several at once. A field that more than one rejects gets the message of the first. */
export const runModes = {
  multiHost: { title: '`--node-ip`', holds: ({ nodeIps }) => nodeIps },
  simulated: { title: 'simulated pods', holds: ({ containers }) => containers === 'simulated' },
  real: { title: 'real containers', holds: ({ containers }) => containers === 'runc' },
  memory: { title: '`--bus memory`', holds: ({ bus }) => bus === 'memory' },
  oneProcess: { title: 'one process', holds: ({ processes, topology }) => !processes && topology !== 'ha' },
  ha: { title: '`--topology ha`', holds: ({ topology }) => topology === 'ha' },
  processes: { title: '`--processes`', holds: ({ processes }) => processes },
  etcd: { title: '`--storage`', holds: ({ storage }) => storage !== undefined },
  externalRuntime: { title: '`--container-runtime-endpoint`', holds: ({ runtimeSocket }) => runtimeSocket },
  rootless: { title: 'real containers without root' },
  docker: { title: '`--driver docker`' },
  restart: { title: 'an existing data directory' },
} as const satisfies Record<string, RunMode>;

export type StartMode = keyof typeof startModes;
export type RunModeName = keyof typeof runModes;
export type Mode = StartMode | RunModeName;

/** The modes that follow from the fields alone. */
export function modesOf(spec: ClusterSpec): RunModeName[] {
  return (Object.entries(runModes) as [RunModeName, RunMode][]).flatMap(([name, { holds }]) =>
    holds?.(spec) ? [name] : [],
  );
}

/**
 * - `kept`: it takes effect.
 * - `inherited`: a copy keeps it, unless it has `--same-config=false`.
 * - `own`: the mode has its own value, or no use for one, which changes nothing that the user chose about the cluster's behaviour.
 * - `dropped`: it has no effect, and the user gets a warning.
 * - `rejected`: the cluster does not start.
 */
export type Outcome = 'kept' | 'inherited' | 'own' | 'dropped' | 'rejected';

export interface Rule {
  readonly outcome: Outcome;
  /** The warning's reason, or the whole error, in which `{flag}` stands for the field's flag. */
  readonly reason?: string;
  /** Left out: the rule applies unless the field has its usual value. */
  readonly when?: Condition;
}

export interface Condition {
  /** In the manual. */
  readonly text: string;
  /** `before` is the data directory's last specification, in the mode `restart`. */
  holds(value: unknown, spec: ClusterSpec, before: unknown): unknown;
}

/** The first rule that applies decides. Without one, the field is kept. */
export type Cell = readonly Rule[];
