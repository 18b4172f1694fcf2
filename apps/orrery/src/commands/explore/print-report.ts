import { closingLinesOf, type ExploreReport, failsRun, summaryOf } from '@orrery/explore';
import { plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import type { exploreFlags } from './explore-flags.ts';

type ExploreCall = Call<typeof exploreFlags>;

/** Without one of these flags, an inconclusive run only warns. An accepted finding can keep all trials from running. */
export function isStrict({ values }: ExploreCall): boolean {
  return values.strict || values['require-core'] || values.accepted !== undefined;
}

export function exitCodeOf(call: ExploreCall, { verdict, findings }: ExploreReport): number {
  if (findings.some((finding) => failsRun(finding, isStrict(call)))) return 1;
  return verdict === 'inconclusive' && isStrict(call) ? 3 : 0;
}

export function printReport(call: ExploreCall, report: ExploreReport, elapsed: string, newFindings?: string): void {
  const { values, terminal } = call;
  const isWhole = (values.only ?? values.without ?? values.shard ?? values.replay) === undefined;
  const lines = closingLinesOf(report, isWhole);
  if (newFindings && report.findings.length > 0)
    lines.push(
      `To accept findings, add their lines from ${newFindings} to ${values.accepted ?? 'a file for --accepted'}.`,
    );
  const isInconclusive = report.verdict === 'inconclusive';
  terminal.result(report, ...lines, `${isInconclusive ? 'INCONCLUSIVE: ' : ''}${summaryOf(report)}, in ${elapsed}`);
}

export function warnIfInconclusive(call: ExploreCall, report: ExploreReport): void {
  const { verdict, inconclusive } = report;
  const { terminal } = call;
  for (const reason of inconclusive) terminal.warn(plain(reason));
  if (verdict === 'inconclusive' && !isStrict(call))
    terminal.warn('this run is not a pass; with --strict it exits with 3');
  if (verdict === 'failed' && exitCodeOf(call, report) === 0)
    terminal.warn(
      'this run is not a pass; with --strict a missed update, like any other finding, makes it exit with 1',
    );
}
