import { closingLinesOf, type ExploreReport, summaryOf } from '@orrery/explore';
import { plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import type { exploreFlags } from './explore-flags.ts';

export type ExploreCall = Call<typeof exploreFlags>;

/** Whether an inconclusive run fails. `--require-core` has no other way to fail one. */
export function isStrict({ values }: ExploreCall): boolean {
  return values.strict !== false || values['require-core'];
}

export function exitCodeOf(call: ExploreCall, { verdict, findings }: ExploreReport): number {
  if (findings.length > 0) return 1;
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
  if (verdict !== 'inconclusive' || call.values['require-core']) return;
  terminal.warn(`this run is not a pass${isStrict(call) ? '; with --strict=false it exits with 0 all the same' : ''}`);
}
