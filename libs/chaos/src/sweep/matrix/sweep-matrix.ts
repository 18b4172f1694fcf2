import type { Chaos } from '../../chaos.ts';
import type { ChaosCluster, ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { hasReconcilers } from '../../cluster/instance-orders.ts';
import { ChaosError, messageOf } from '../../description/chaos-error.ts';
import { checkDurations, millisecondsOf } from '../../description/check-value.ts';
import { checkExperiment, type NamedExperiment } from '../../description/experiment.ts';
import { type SweepOptions, sweptInstances } from '../sweep.ts';
import { clientOf, ExperimentCells } from './experiment-cells.ts';
import { clientRow, isIn, isUsers, matrixFaultsNamed, narrowed, noFault, planMatrix } from './matrix-plan.ts';
import type { CellRunner, Matrix, MatrixCell } from './matrix-result.ts';
import { ProbedCells } from './probed-cells.ts';

export interface MatrixOptions extends Omit<SweepOptions, 'duration'> {
  /** Names or aliases of the catalogue. Default: all. */
  readonly faults?: readonly string[] | undefined;
  /** Of each fault; without `experiment`, the longest. */
  readonly duration?: string | undefined;
  /** Its setup, changes and probes run in each cell. `services` then defaults to the users' own, and may have `user=NAME` and `userAgent=PATTERN`. */
  readonly experiment?: NamedExperiment | undefined;
  /** Called as each cell ends, with the matrix so far. */
  progressed?(cell: MatrixCell, matrix: Matrix): void;
}

/** Strikes one instance of each service with each fault that applies to it. Throws `ChaosError` for wrong options. What ends it later is in the result's `endedEarly`. */
export async function sweepMatrix(chaos: Chaos, options: MatrixOptions): Promise<Matrix> {
  const { duration, signal = new AbortController().signal, warned = () => undefined, progressed } = options;
  checkDurations({ duration }, 1_000);
  const experiment = options.experiment && checkExperiment(options.experiment, false);
  const { candidates, rows: planned } = await plan(chaos.cluster, options);
  const runner: CellRunner = experiment
    ? new ExperimentCells(chaos, candidates, experiment, duration, signal)
    : new ProbedCells(chaos, candidates, millisecondsOf(duration, 30_000), signal);
  let rows = planned;
  const cells: MatrixCell[] = [];
  try {
    await runner.start?.(warned);
    for (const { service, fault } of planned.flatMap((row) => row.faults.map((fault) => ({ ...row, fault })))) {
      signal.throwIfAborted();
      if (!rows.some((row) => row.service === service && row.faults.includes(fault))) continue;
      const { cell, end } = await runner.run(service, fault);
      const unused = options.faults ? [] : unusedDiskFaults(cell, candidates);
      rows = narrowed(rows, (one, other) => one !== service || !unused.includes(other));
      if (unused.length > 0) continue;
      cells.push(cell);
      progressed?.(cell, { rows, cells });
      if (end) throw new ChaosError(end);
    }
    return { rows, cells };
  } catch (error) {
    return { rows, cells, endedEarly: signal.aborted ? 'it was interrupted' : messageOf(error) };
  } finally {
    await runner.close?.().catch((error: unknown) => warned(`the sweep's namespace is left: ${messageOf(error)}`));
  }
}

async function plan(cluster: ChaosCluster, options: MatrixOptions) {
  const { services = [], experiment, faults } = options;
  const [clients, named] = [services.filter(clientOf), services.filter((one) => !clientOf(one))];
  if (clients.length > 0 && !experiment) throw new ChaosError(`${clients[0]} needs an experiment that gives it work`);
  const own = cluster.instances.flatMap(({ service }) => (isUsers(service) ? service.name : []));
  if (experiment && services.length + own.length === 0)
    throw new ChaosError('the cluster has no service of your own; name a built-in one, or an API client as user=NAME');
  const swept = experiment && services.length === 0 ? own : named;
  const candidates = experiment && swept.length === 0 ? [] : sweptInstances(cluster, { ...options, services: swept });
  const operators = new Set<string>();
  for (const [name, [first]] of Map.groupBy(candidates, ({ service }) => service.name))
    if (first && isUsers(first.service) && (await hasReconcilers(cluster, first))) operators.add(name);
  const all = [...planMatrix(candidates, cluster.instances, operators), ...new Set(clients).values().map(clientRow)];
  const withCalm = all.map((row, at) => (experiment && at === 0 ? { ...row, faults: [noFault, ...row.faults] } : row));
  const wanted = faults && matrixFaultsNamed(faults);
  const rows = narrowed(withCalm, (_, fault) => wanted?.includes(fault) ?? true);
  if (rows.length === 0) throw new ChaosError('none of these faults applies to these services');
  return { candidates, rows };
}

/** A user's service does not declare whether it writes or syncs files. If `disk-slow` finds no write, no other fault of the disk can. */
function unusedDiskFaults({ service, fault, outcome }: MatrixCell, candidates: readonly ServiceInstance[]): string[] {
  const isOwn = candidates.some((one) => one.service.name === service && isUsers(one.service));
  if (!isOwn || outcome !== 'unstruck' || !isIn('disk', fault)) return [];
  return fault === 'disk-slow' ? [fault, 'disk-full', 'disk-no-sync'] : [fault];
}
