import type { Milliseconds } from '@orrery/runtime';
import { strikesText } from '../../description/result.ts';
import { matrixFaults, noFault } from './matrix-plan.ts';
import {
  type CellOutcome,
  type Matrix,
  type MatrixCell,
  probeNames,
  probeTitles,
  verdictOfCell,
} from './matrix-result.ts';

/** From good to bad. `mark` follows the longest stop in the terminal. */
export const outcomeTexts: Readonly<Record<CellOutcome, { readonly mark: string; readonly title: string }>> = {
  unnoticed: { mark: '.', title: 'unnoticed' },
  noticed: { mark: 's', title: 'noticed' },
  missesAim: { mark: '!', title: 'over the aim' },
  unstruck: { mark: 'o', title: 'struck nothing' },
  inconclusive: { mark: 'I', title: 'inconclusive' },
  unnamed: { mark: '?', title: 'noticed and unnamed' },
  blames: { mark: 'B', title: 'blames a healthy instance' },
  unrecovered: { mark: 'R', title: 'not recovered' },
  failed: { mark: 'F', title: 'failed' },
  lost: { mark: 'L', title: 'lost data' },
};

const idleAdvice =
  'The fault found nothing to strike. The changes and probes of an experiment, given with --with, create work.';

export function seconds(time: Milliseconds): string {
  return `${(time / 1_000).toFixed(1)}s`;
}

export function longestStopOf({ timeLine }: MatrixCell): Milliseconds {
  return Math.max(0, ...timeLine.probes.map(({ longestFailure }) => longestFailure));
}

/** The user's experiment has judged it, and not the built-in probes. */
export function isOfExperiment({ stops }: MatrixCell): boolean {
  return stops.writes === null && stops.scheduling === null && stops.dns === null && stops.ingress === null;
}

/** The faults that some row has. */
export function columnsOf({ rows }: Matrix): string[] {
  return matrixFaults.filter((fault) => rows.some(({ faults }) => faults.includes(fault)));
}

export function cellAt({ cells }: Matrix, service: string, fault: string): MatrixCell | undefined {
  return cells.find((one) => one.service === service && one.fault === fault);
}

export function plannedCount({ rows }: Matrix): number {
  return rows.reduce((sum, { faults }) => sum + faults.length, 0);
}

export function stopText(stop: Milliseconds | null): string {
  if (stop === null) return 'not measured';
  return stop > 0 ? seconds(stop) : 'none';
}

export function namingText({ naming, isNoticed }: MatrixCell): string {
  if (naming.state === 'named') return `${isNoticed ? '' : 'unnoticed, '}named after ${seconds(naming.after)}`;
  if (naming.state === 'unnamed') return isNoticed ? 'unnamed' : 'unnoticed and unnamed';
  return `${isNoticed ? '' : 'unnoticed, '}naming not measured`;
}

/** All of a cell but the sentences of `why`, in one line. */
export function cellLine(cell: MatrixCell): string {
  const { instance, fault, stops, lost, rejection, blames, missedAims, unrecovered } = cell;
  const stopped = probeNames.flatMap((name) => (stops[name] ? `${probeTitles[name]} ${stopText(stops[name])}` : []));
  if (isOfExperiment(cell)) {
    const stop = longestStopOf(cell);
    const facts = [fault !== noFault && strikesText(cell), stop > 0 && `a probe failed for ${seconds(stop)}`];
    return `${fault} ${instance}: ${[verdictOfCell(cell), ...facts].filter(Boolean).join('; ')}`;
  }
  const parts = [
    rejection !== undefined ? 'rejected' : cell.outcome === 'unstruck' ? unstruckText(cell) : strikesText(cell),
    stopped.length > 0 && `stopped ${stopped.join(', ')}`,
    namingText(cell),
    missedAims.length > 0 && 'over the aim',
    blames.length > 0 && `blames ${[...new Set(blames.flatMap(({ blamed }) => blamed))].join(', ')}`,
    lost !== 'no' && `lost: ${lost}`,
    unrecovered !== undefined && 'not recovered',
    cell.outcome === 'inconclusive' && 'inconclusive',
  ];
  return `${fault} ${instance}: ${parts.filter(Boolean).join('; ')}`;
}

/** A sentence for each thing that is wrong with a cell. */
export function cellFindings({
  losses,
  unrecovered,
  rejection,
  blames,
  missedAims,
  outcome,
  reason,
  problems = [],
}: MatrixCell): string[] {
  return [
    ...(reason === undefined ? [] : [reason]),
    ...(outcome === 'unstruck' && rejection === undefined ? [idleAdvice] : []),
    ...losses.map((text) => `Lost: ${text}`),
    ...(unrecovered === undefined ? [] : [`Not recovered: ${unrecovered}`]),
    ...(rejection === undefined ? [] : [`Rejected: ${rejection}`]),
    ...blames.map(({ after, sentence }) => `Wrongly blamed after ${seconds(after)}: ${sentence}`),
    ...missedAims.map(
      ({ probe, stop, aim }) =>
        `Over the aim of ${aim / 1_000}s: ${probeTitles[probe]} stopped for ${seconds(stop)}, although another instance exists`,
    ),
    ...problems,
  ];
}

/** The counts, and what was not measured. */
export function matrixSummary(matrix: Matrix): string {
  const { cells } = matrix;
  const count = (test: (cell: MatrixCell) => boolean) => cells.filter(test).length;
  const verdicts = cells.map(verdictOfCell);
  const [failed, open] = (['Failed', 'Inconclusive'] as const).map(
    (one) => verdicts.filter((other) => other === one).length,
  );
  const ran = `${cells.length} of ${plannedCount(matrix)} cells ran: ${failed} failed, and ${open} ${open === 1 ? 'is' : 'are'} inconclusive.`;
  if (cells.every(isOfExperiment)) return ran;
  const noticed = cells.filter(({ isNoticed, outcome }) => isNoticed && outcome !== 'unstruck');
  const namings = noticed.flatMap(({ naming }) => (naming.state === 'named' ? naming.after : []));
  const slowest = namings.length > 0 ? `, the slowest after ${seconds(Math.max(...namings))}` : '';
  const isExamined = cells.some(({ naming }) => naming.state !== 'not measured');
  const unknown = count(({ lost }) => lost === 'unknown');
  const unmeasured = [
    ...probeNames.filter((name) => cells.every(({ stops }) => stops[name] === null)).map((name) => probeTitles[name]),
    ...(isExamined ? [] : ['naming']),
  ];
  return [
    ran,
    `Data was lost in ${count(({ lost }) => lost === 'yes')}${unknown > 0 ? `, and that is unknown for ${unknown}` : ''}.`,
    `Users would notice ${noticed.length}${isExamined ? `, of which orrery why named ${namings.length}${slowest}` : ''}.`,
    isExamined && `It blamed a healthy instance in ${count(({ blames }) => blames.length > 0)}.`,
    `The aim for the longest stop was missed in ${count(({ missedAims }) => missedAims.length > 0)}.`,
    unmeasured.length > 0 && `Not measured: ${unmeasured.join(', ')}.`,
  ]
    .filter(Boolean)
    .join(' ');
}

/** The matrix for a terminal of 120 columns: its columns are numbered, and two legends follow. */
export function matrixLines(matrix: Matrix): string[] {
  const columns = columnsOf(matrix);
  const width = Math.max(...matrix.rows.map(({ service }) => service.length), 'SERVICE'.length);
  const line = (label: string, texts: readonly string[]) =>
    (label.padEnd(width) + texts.map((text) => text.padStart(4)).join('')).trimEnd();
  const textOf = (cell: MatrixCell | undefined) => {
    if (!cell) return '-';
    const stop = cell.outcome === 'unstruck' ? 0 : Math.ceil(longestStopOf(cell) / 1_000);
    return `${stop || ''}${outcomeTexts[cell.outcome].mark}`;
  };
  const marks = Object.values(outcomeTexts).map(({ mark, title }) => `${mark} ${title}`);
  return [
    line(
      'SERVICE',
      columns.map((_, index) => `${index + 1}`),
    ),
    ...matrix.rows.map(({ service, faults }) =>
      line(
        service,
        columns.map((fault) => (faults.includes(fault) ? textOf(cellAt(matrix, service, fault)) : '')),
      ),
    ),
    '',
    columns.map((fault, index) => `${index + 1} ${fault}`).join(', '),
    `A number is the longest stop in seconds. ${marks.join(', ')}, - not run`,
  ];
}

function unstruckText({ isLowerBound }: MatrixCell): string {
  return isLowerBound ? 'no known strike' : 'struck nothing';
}
