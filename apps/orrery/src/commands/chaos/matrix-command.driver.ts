import { writeFileSync } from 'node:fs';
import {
  cellFindings,
  cellLine,
  isFailure,
  type Matrix,
  type MatrixCell,
  matrixFaultsNamed,
  matrixGaps,
  matrixLines,
  matrixPage,
  matrixSummary,
  needsAttention,
  plannedCount,
  sweepMatrix,
} from '@orrery/chaos';
import { plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { CommandError, type Paint } from '../../terminal/terminal.ts';
import type { sweepFlags } from './chaos-flags.ts';
import { asUsage, withChaos } from './reach-cluster.driver.ts';

/** `orrery chaos sweep` with `--all-faults` or `--faults`. */
export async function matrixCommand(call: Call<typeof sweepFlags>): Promise<void> {
  const { operands: services, values, terminal } = call;
  const { duration = '30s', report } = values;
  const names = values.faults?.split(',').map((name) => name.trim());
  const faults = names && asUsage(() => matrixFaultsNamed(names));
  const save = (matrix: Matrix) => report !== undefined && writeFileSync(report, matrixPage(matrix));
  const progressed = (cell: MatrixCell, matrix: Matrix): void => {
    terminal.note(plain(`${matrix.cells.length}/${plannedCount(matrix)} ${cellLine(cell)}`));
    // The report can be read during the run, and survives a command that is killed.
    save(matrix);
  };
  const warned = (text: string) => terminal.warn(plain(text));
  const matrix = await withChaos(call, (chaos, signal) =>
    sweepMatrix(chaos, { services, faults, duration, signal, warned, progressed }),
  );
  terminal.result(
    matrix,
    '',
    ...matrixLines(matrix).map(plain),
    '',
    ...matrix.cells.filter(needsAttention).flatMap((cell) => attentionLines(cell, terminal.paint)),
    matrixSummary(matrix),
  );
  save(matrix);
  if (matrix.endedEarly !== undefined) throw new CommandError(plain(`the sweep has ended early: ${matrix.endedEarly}`));
  if (matrix.cells.some(isFailure)) process.exitCode = 1;
  const gaps = values.strict === false ? [] : matrixGaps(matrix, faults);
  if (gaps.length > 0) throw new CommandError(plain(`${gaps.join('; ')}; --strict=false allows that`));
}

function attentionLines(cell: MatrixCell, paint: Paint): string[] {
  const heading = paint(isFailure(cell) ? 'red' : 'yellow', plain(cellLine(cell)));
  return [heading, ...cellFindings(cell).map((text) => `  ${plain(text)}`)];
}
