import { plain } from '@orrery/runtime';
import type { Paint } from '../../../terminal/terminal.ts';
import { type CheckResult, type Step, steps, untested } from './check-result.ts';
import { type ClusterAddresses, type Cure, curesFor } from './cures.ts';

/** Of each step and state. `--json` has all. */
const linesMax = 12;
const stepNames = Object.keys(steps) as Step[];
const networkSteps = stepNames.filter((step) => step !== 'nodes' && step !== 'removal');

/** The result of `--json`. */
export interface ClusterReport {
  /** Traffic has passed, and nothing has failed. */
  readonly ok: boolean;
  /** Nothing is untested. */
  readonly complete: boolean;
  readonly checks: readonly CheckResult[];
  readonly cures: readonly Cure[];
}

export function clusterReport(results: readonly CheckResult[], addresses: ClusterAddresses): ClusterReport {
  const unreached = networkSteps
    .filter((step) => !results.some((result) => result.step === step))
    .map((step) => untested({ step }, 'no test pod has tried it'));
  const checks = stepNames.flatMap((step) => [...results, ...unreached].filter((result) => result.step === step));
  const hasTraffic = checks.some(({ step, state }) => step === 'pods' && state === 'passed');
  return {
    ok: hasTraffic && checks.every(({ state }) => state !== 'failed'),
    complete: checks.every(({ state }) => state !== 'untested'),
    checks,
    cures: curesFor(checks, addresses),
  };
}

export function reportLines(report: ClusterReport, paint: Paint): string[] {
  const ofSteps = stepNames.flatMap((step) =>
    stepLines(
      step,
      report.checks.filter((check) => check.step === step),
      paint,
    ),
  );
  return [...ofSteps, ...report.cures.flatMap((cure) => cureLines(cure, report.checks)), '', verdict(report)];
}

function stepLines(step: Step, checks: readonly CheckResult[], paint: Paint): string[] {
  const others = (state: 'failed' | 'untested', label: string): string[] => {
    const lines = checks.flatMap((check) =>
      check.state === state ? `  ${label}  ${step}: ${plain(`${placeOf(check)}${check.detail}`)}` : [],
    );
    const more = lines.length - linesMax;
    return more > 0 ? [...lines.slice(0, linesMax), `  ${label}  ${step}: ${more} more; --json lists all`] : lines;
  };
  const failures = others('failed', paint('red', 'failed  '));
  const passes = checks.filter(({ state }) => state === 'passed').length;
  const share = passes < checks.length ? ` (${passes} of ${checks.length} checks)` : '';
  const summary =
    passes > 0 && failures.length === 0 ? [`  ${paint('green', 'ok      ')}  ${step}: ${steps[step]}${share}`] : [];
  return [...summary, ...failures, ...others('untested', paint('yellow', 'untested'))];
}

function placeOf({ from, to, address }: CheckResult): string {
  if (from === undefined) return '';
  if (address === undefined) return `${from}: `;
  return `from ${from} to ${to === undefined ? address : `${to} (${address})`}: `;
}

function cureLines({ cause, explanation, fixes }: Cure, checks: readonly CheckResult[]): string[] {
  const affected = checks.filter((check) => check.state === 'failed' && check.cause === cause).map(({ step }) => step);
  return [
    '',
    `Likely cause (${[...new Set(affected)].join(', ')}): ${explanation}`,
    ...fixes.flatMap(({ text, command }) =>
      command ? [`  fix: ${text}:`, `         ${plain(command)}`] : [`  fix: ${text}`],
    ),
  ];
}

function verdict({ ok, complete, checks }: ClusterReport): string {
  const failures = checks.filter(({ state }) => state === 'failed').length;
  if (failures > 0) return `${failures} of ${checks.length} checks failed.`;
  if (!ok) return 'Nothing was tested. The test needs a Ready node with real containers.';
  return complete
    ? "The cluster's network works."
    : 'Nothing failed, but the test is incomplete: see "untested" above.';
}
