import type { Failure, SkippedTest, TestFile } from './jest-report.ts';
import type { StepOutcome } from './step.ts';

const costliestMax = 20;
/** Of each failed test or check. All of its lines were printed when it failed. */
const detailLinesMax = 12;
const partSecondsMax = 30 * 60;

export interface SummaryNotes {
  /** Those that cost much more than their record. */
  readonly outgrown?: readonly TestFile[];
  /** Those that cost more than their tier allows. */
  readonly isTooCostly?: ((file: TestFile) => boolean) | undefined;
  /** The names of the long tier's parts. A part's steps are `NAME` and `NAME, alone`. */
  readonly parts?: readonly string[];
}

/** What everything cost, what did not run, what failed, and last the line that counts: `N passed, N failed`. */
export function summary(steps: readonly StepOutcome[], notes: SummaryNotes = {}): string {
  const { outgrown = [], isTooCostly, parts = [] } = notes;
  const files = steps.flatMap((step) => step.files).toSorted((one, other) => other.cpuSeconds - one.cpuSeconds);
  const cost = ({ path, seconds, cpuSeconds }: TestFile) => timed(cpuSeconds, timed(seconds, path));
  const variationCount = files.reduce((count, file) => count + file.variationCount, 0);
  const skipped = steps.flatMap((step) => step.skipped);
  const sum = (count: 'passed' | 'failed'): number => steps.reduce((total, step) => total + step[count], 0);
  return [
    ...section(
      'Seconds of each step',
      steps.map(({ name, seconds, failed }) => timed(seconds, failed > 0 ? `${name} (failed)` : name)),
    ),
    ...section('Costliest test files, in seconds of CPU and wall time', files.slice(0, costliestMax).map(cost)),
    ...section(
      'Too costly for npm test; make them cheaper, or name them *.system.test.ts',
      files.filter((file) => isTooCostly?.(file)).map(cost),
    ),
    ...section('Outgrew their recorded costs; make them cheaper, or run .ci/run --record-costs', outgrown.map(cost)),
    ...section('Took more than half an hour; divide them in tools/test/long-parts-table.ts', overlong(parts, steps)),
    ...section('Left to npm run test:long', variationCount > 0 ? [`${variationCount} tests of files that ran`] : []),
    ...section(`Skipped (${skipped.length})`, byReason(skipped)),
    ...section('Failures', steps.flatMap(({ failures }) => failures).flatMap(failureLines)),
    `${sum('passed')} passed, ${sum('failed')} failed`,
  ].join('\n');
}

/** For a host that must run every test: each skipped one counts as failed. */
export function withSkipsAsFailures(step: StepOutcome): StepOutcome {
  return { ...step, failed: step.failed + step.skipped.length };
}

function overlong(parts: readonly string[], steps: readonly StepOutcome[]): string[] {
  return parts.flatMap((part) => {
    const own = steps.filter(({ name }) => name === part || name === `${part}, alone`);
    const seconds = own.reduce((total, step) => total + step.seconds, 0);
    return seconds > partSecondsMax ? timed(seconds, part) : [];
  });
}

/** Each reason, and below it each file with the number of its skipped tests. */
function byReason(skipped: readonly SkippedTest[]): string[] {
  return [...Map.groupBy(skipped, ({ reason }) => reason)].flatMap(([reason, tests]) => [
    `${reason}:`,
    ...[...Map.groupBy(tests, ({ path }) => path)].map(([path, { length }]) => `  ${path} (${length})`).sort(),
  ]);
}

function failureLines({ subject, details, rerun }: Failure): string[] {
  const linesOf = (text: string) => text.split('\n').filter((line) => line.trim() !== '');
  return [subject, ...details.flatMap((text) => linesOf(text).slice(0, detailLinesMax)), `  rerun: ${rerun}`];
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`), ''];
}

function timed(seconds: number, name: string): string {
  return `${seconds.toFixed(1).padStart(6)}  ${name}`;
}
