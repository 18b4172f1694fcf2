import { flagText, rejectionsOf, UsageError } from '@orrery/cluster/basics';
import { type HostCheck, obstaclesTo, problemAndFix } from '../host/host-checks.ts';
import type { ResolvedOptions, UpOptions } from './up-options.ts';

/** More nodes are simulated unless real ones are asked for: each has its own images and rules. */
const realNodesByDefaultMax = 5;

/** Failed optional checks that break ordinary pods, so `up` reports them too. */
const seriousChecks = ['static-busybox', 'firewalld', 'cgroup-delegation', 'data-file-system'];

/** `--bus auto` and `--containers auto`, resolved. */
export interface Mode extends Pick<ResolvedOptions, 'bus' | 'containers'> {
  /** Why it is less than the full cluster, and how to get more. Absent where the options asked for just this. */
  readonly note?: string;
}

export type LastStart = Pick<ResolvedOptions, 'containers' | 'imported'>;

/** The best that the host can run within the options. `last` is the data folder's last start. Throws `UsageError` where the host lacks what an option needs. */
export function chooseMode(options: UpOptions, checks: readonly HostCheck[], last?: LastStart): Mode {
  const isSimulated = (options.bus === 'memory' && options.containers !== 'runc') || options.containers === 'simulated';
  if (options.bus === 'memory' && isSimulated) return { bus: 'memory', containers: 'simulated' };
  const obstacles = obstaclesTo('containers', checks).map(problemAndFix);
  const [noNats] = options.natsUrl ? [] : obstaclesTo('nats', checks).map(problemAndFix);
  if (options.containers === 'runc' || needsRoot(options)) {
    const needsNats = options.bus === 'nats' ? '--bus nats' : optionThatNeedsNats(options);
    if (noNats && needsNats) obstacles.push(`${needsNats} needs NATS, but ${noNats}`);
    if (obstacles.length > 0) throw new UsageError(obstacles.join('\n'));
    return { bus: noNats || options.bus === 'memory' ? 'memory' : 'nats', containers: 'runc' };
  }
  if (noNats) return withoutNats(options, noNats);
  if (isSimulated || rejectionsOf('real', options).length > 0) return { bus: 'nats', containers: 'simulated' };
  const reasons = obstacles.length > 0 ? obstacles : reasonsToSimulate(options.nodes, last);
  if (reasons.length === 0) return { bus: 'nats', containers: 'runc' };
  return { bus: 'nats', containers: 'simulated', note: ['pods will be simulated:', ...reasons].join('\n  ') };
}

/** Whether a user other than root gets a rootless cluster with these options. The others need the host's own network. */
export function asksForRootless(options: UpOptions): boolean {
  return options.containers === 'runc' && !needsRoot(options);
}

/** What will not work although real containers run, each with its fix. */
export function containerWarnings(checks: readonly HostCheck[]): string[] {
  return checks.filter(({ name, ok }) => !ok && seriousChecks.includes(name)).map(problemAndFix);
}

/** The option that rules out the in-memory bus, if there is one. */
export function optionThatNeedsNats(options: UpOptions): string | undefined {
  const [first] = rejectionsOf('memory', options);
  return first && flagText(first.field, options);
}

function withoutNats(options: UpOptions, reason: string): Mode {
  const option = optionThatNeedsNats(options);
  if (option) throw new UsageError(`${option} needs NATS, but ${reason}`);
  if (options.bus === 'nats') throw new UsageError(`${reason}, or use --bus memory`);
  return { bus: 'memory', containers: 'simulated', note: `using the in-memory bus and simulated pods; ${reason}` };
}

function needsRoot(options: UpOptions): boolean {
  return rejectionsOf('rootless', options).some(({ isConditional }) => !isConditional);
}

function reasonsToSimulate(nodes: number, last: LastStart | undefined): string[] {
  if (last?.imported) return ['the cluster was imported'];
  const remedy = '--containers runc makes them real';
  if (nodes > realNodesByDefaultMax) return [`there are more than ${realNodesByDefaultMax} nodes; ${remedy}`];
  // The pods of such a folder may name images that do not exist, or commands that nobody meant to run.
  const wasSimulated = nodes > 1 && last?.containers === 'simulated';
  return wasSimulated ? [`the nodes of this data directory were simulated; ${remedy}`] : [];
}
