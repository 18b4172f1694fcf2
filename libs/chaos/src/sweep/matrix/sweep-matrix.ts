import type { Chaos } from '../../chaos.ts';
import { ChaosError, messageOf } from '../../description/chaos-error.ts';
import { checkDurations, millisecondsOf } from '../../description/check-value.ts';
import { type SweepOptions, sweptInstances } from '../sweep.ts';
import { CellRun } from './cell-run.ts';
import { byPreference, chooseTarget } from './cell-target.ts';
import { matrixFaultsNamed, planMatrix } from './matrix-plan.ts';
import { MatrixProbes } from './matrix-probes.ts';
import { type Matrix, type MatrixCell, mayBeOverload } from './matrix-result.ts';
import { cellLine } from './matrix-text.ts';

const attemptsMax = 3;

export interface MatrixOptions extends SweepOptions {
  /** Names or aliases of the catalogue. Default: all. */
  readonly faults?: readonly string[] | undefined;
  /** Called as each cell ends, with the matrix so far. */
  progressed?(cell: MatrixCell, matrix: Matrix): void;
}

/**
 * Strikes one instance of each service with each fault that applies to it, for at most `duration`. Throws `ChaosError` for wrong options. What ends it later
 * is in the result's `endedEarly`.
 */
export async function sweepMatrix(chaos: Chaos, options: MatrixOptions): Promise<Matrix> {
  const { cluster } = chaos;
  const { duration, faults, signal = new AbortController().signal, warned = () => undefined, progressed } = options;
  checkDurations({ duration }, 1_000);
  const candidates = sweptInstances(cluster, options);
  const rows = planMatrix(candidates, cluster.instances, faults && matrixFaultsNamed(faults));
  if (rows.length === 0) throw new ChaosError('none of these faults applies to these services');
  const probes = new MatrixProbes(cluster, signal);
  const cells: MatrixCell[] = [];
  try {
    const [kubelet] = byPreference(cluster.instances.filter((one) => one.service.name === 'kubelet' && !one.isExcused));
    await probes.start(kubelet?.instance, warned);
    for (const { service, fault } of rows.flatMap((row) => row.faults.map((fault) => ({ ...row, fault })))) {
      const cell = await confirmedCell(async () => {
        signal.throwIfAborted();
        const { struck, target } = await chooseTarget(cluster, service, candidates);
        if (struck.service.perNode) await probes.moveTo(struck.instance);
        const plan = { struck, target, fault, durationMax: millisecondsOf(duration) };
        return new CellRun(chaos, probes, plan, signal).run();
      });
      cells.push(cell);
      progressed?.(cell, { rows, cells });
      // The next cell would be charged with it.
      if (cell.unrecovered)
        throw new ChaosError(`the cluster did not recover from ${fault} of ${cell.instance}: ${cell.unrecovered}`);
    }
    return { rows, cells };
  } catch (error) {
    return { rows, cells, endedEarly: signal.aborted ? 'it was interrupted' : messageOf(error) };
  } finally {
    await probes.close().catch((error: unknown) => warned(`the sweep's namespace is left: ${messageOf(error)}`));
  }
}

/** Repeats a cell whose failure overload may explain. The last attempt counts, and names the others. */
export async function confirmedCell(attempt: () => Promise<MatrixCell>): Promise<MatrixCell> {
  const earlierAttempts: string[] = [];
  for (;;) {
    const cell = await attempt();
    if (!mayBeOverload(cell) || earlierAttempts.length + 1 === attemptsMax)
      return earlierAttempts.length === 0 ? cell : { ...cell, earlierAttempts };
    earlierAttempts.push(cellLine(cell));
  }
}
