import { faultName } from '@orrery/chaos';
import { plain } from '@orrery/runtime';
import type { SavedFinding } from '../findings/saved-finding.ts';
import type { TrialKind } from '../plans/trial-plan.ts';
import type { CorePlan, ExploreReport } from './report.ts';

export function summaryOf(report: ExploreReport): string {
  const { findings, trials, planned } = report;
  const counts = {
    skipped: trials.filter(({ status }) => status === 'skipped').length,
    'not judged': trials.filter(({ status }) => status === 'unjudged').length,
    unconfirmed: report.unconfirmed.length,
    accepted: report.accepted.length,
    pruned: report.pruned,
    'in other shards': report.inOtherShards,
  };
  const remarks = Object.entries(counts).flatMap(([what, number]) => (number > 0 ? `, ${number} ${what}` : []));
  return `${findings.length} ${findings.length === 1 ? 'finding' : 'findings'} in ${trials.length} of ${planned} trials${remarks.join('')}`;
}

/** The lines before the summary. `isWhole`: no flag has left trials out. */
export function closingLinesOf(report: ExploreReport, isWhole: boolean): string[] {
  const notTried = notTriedOf(report);
  const isComplete = isWhole && notTried === '' && report.verdict === 'passed';
  const unseen = isComplete ? 'Accepted but not seen, so probably fixed' : 'Accepted but not seen in this partial run';
  return [
    ...(report.core ? [coreText(report.core, isWhole)] : []),
    ...report.accepted.map(({ title }) => `Accepted: ${title}`),
    ...report.acceptedNotSeen.map((line) => `${unseen}: ${line}`),
    ...findingLinesOf(report),
    ...(notTried ? [`Not tried: ${notTried}`] : []),
  ].map((line) => plain(line));
}

function coreText({ planned, skipped, gaps, updates }: CorePlan, isWhole: boolean): string {
  const subject = isWhole ? 'The core plan' : 'The selected part of the core plan';
  if (gaps.length > 0) return `${subject} was NOT completed: ${gaps.join('; ')}.`;
  const counted = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;
  const generated = Object.entries(updates).map(
    ([kind, { length }]) => `an update of ${counted(length, 'field')} of ${kind}`,
  );
  const trials = `${counted(planned, 'trial')}${skipped > 0 ? ` (${skipped} skipped)` : ''}`;
  return `${subject} was completed: ${trials}, with ${generated.join(' and ') || 'no generated update'}.`;
}

export function findingLinesOf({ findings, unconfirmed }: ExploreReport): string[] {
  return [
    ...unconfirmed.flatMap((finding) => linesOf(`Unconfirmed (${whyUnconfirmed(finding)})`, finding)),
    ...findings.flatMap((finding) => linesOf('Found', finding)),
  ].map((line) => plain(line));
}

/** `3 downtime, 120 field`, or empty. */
export function notTriedOf({ notTried }: ExploreReport): string {
  return Object.entries(notTried)
    .map(([kind, count]) => `${count} ${faultName('explore', kind as TrialKind)}`)
    .join(', ');
}

export function whyUnconfirmed({ retries, hasRepeated }: SavedFinding): string {
  if (hasRepeated) return 'repeated, but not yet from the first step';
  if (retries === 0) return 'the run ended before a retry';
  return `did not repeat in ${retries} ${retries === 1 ? 'retry' : 'retries'} with a longer wait`;
}

/** To append to the file of accepted findings, which may lack its last line break. Unconfirmed ones are commented out. */
export function newFindingsText({ findings, unconfirmed }: ExploreReport): string {
  return [
    ...findings.map(({ identities }) => identities),
    ...unconfirmed.map(({ identities }) => ['Unconfirmed:', ...identities].map((line) => `# ${line}`)),
  ]
    .map((lines) => `\n${lines.join('\n')}\n`)
    .join('');
}

function linesOf(label: string, { title, report, related }: SavedFinding): string[] {
  return [`${label}: ${title} (${report})`, ...related.map((one) => `  also: ${one.title} (${one.report})`)];
}
