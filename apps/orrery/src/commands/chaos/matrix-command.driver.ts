import { writeFileSync } from 'node:fs';
import {
  cellFindings,
  cellLine,
  isFailure,
  type Matrix,
  type MatrixCell,
  matrixFaultsNamed,
  matrixLines,
  matrixPage,
  matrixSummary,
  type NamedExperiment,
  needsAttention,
  plannedCount,
  sweepMatrix,
  verdictOfCell,
  verdictOfMatrix,
} from '@orrery/chaos';
import { UsageError } from '@orrery/cluster/basics';
import { plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { CommandError } from '../../terminal/terminal.ts';
import type { sweepFlags } from './chaos-flags.ts';
import { experimentsOf } from './experiment-commands.driver.ts';
import { asUsage, withChaos } from './reach-cluster.driver.ts';
import { repeatLine } from './repeat-command.ts';
import type { Verdicts } from './verdicts.driver.ts';

type SweepCall = Call<typeof sweepFlags>;

/** `orrery chaos sweep` with `--all-faults`, `--faults` or `--with`. */
export async function matrixCommand(call: SweepCall, verdicts: Verdicts) {
  const { operands: services, values, terminal } = call;
  const { duration, report } = values;
  const names = values.faults?.split(',').map((name) => name.trim());
  const faults = names && asUsage(() => matrixFaultsNamed(names));
  const experiment = values.with === undefined ? undefined : onlyExperimentOf(values.with);
  const save = (matrix: Matrix) => report !== undefined && writeFileSync(report, matrixPage(matrix));
  const progressed = (cell: MatrixCell, matrix: Matrix): void => {
    terminal.note(plain(`${matrix.cells.length}/${plannedCount(matrix)} ${cellLine(cell)}`));
    const { fault, service, timeLine, reason = cellLine(cell) } = cell;
    const [seconds, text] = [(timeLine.to - timeLine.from) / 1_000, detailsOf(call, cell).join('\n')];
    verdicts.add({ name: `${fault} ${service}`, verdict: verdictOfCell(cell), message: reason, seconds, text });
    // The report can be read during the run, and survives a command that is killed.
    save(matrix);
  };
  const warned = (text: string) => terminal.warn(plain(text));
  const matrix = await withChaos(call, (chaos, signal) =>
    sweepMatrix(chaos, { services, faults, duration, experiment, signal, warned, progressed }),
  );
  const verdict = verdictOfMatrix(matrix, values.strict !== false);
  terminal.result(
    { ...matrix, verdict },
    '',
    ...matrixLines(matrix).map(plain),
    '',
    ...matrix.cells.filter(needsAttention).flatMap((cell) => attentionLines(call, cell)),
    `${terminal.paint(verdict === 'Passed' ? 'green' : 'red', verdict)}: ${matrixSummary(matrix)}`,
  );
  save(matrix);
  if (matrix.endedEarly === undefined) return verdict;
  const message = plain(`the sweep has ended early: ${matrix.endedEarly}`);
  if (matrix.cells.length === 0) throw new CommandError(message);
  terminal.warn(message);
  verdicts.add({ name: 'the other cells', verdict: 'Aborted', message });
  return verdict;
}

function onlyExperimentOf(word: string): NamedExperiment {
  const [experiment, ...others] = experimentsOf(word, false);
  if (experiment && others.length === 0) return experiment;
  throw new UsageError(`--with takes one Experiment, and ${word} has ${others.length + 1}`);
}

function attentionLines(call: SweepCall, cell: MatrixCell): string[] {
  const heading = call.terminal.paint(isFailure(cell) ? 'red' : 'yellow', plain(cellLine(cell)));
  return [heading, ...detailsOf(call, cell).map((text) => `  ${plain(text)}`)];
}

function detailsOf(call: SweepCall, cell: MatrixCell): string[] {
  return [...cellFindings(cell), repeatLine(call, cell.service, cell.fault)];
}
