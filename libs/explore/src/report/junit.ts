import { type JunitCase, junitXml } from '@orrery/chaos';
import type { ExploreReport, TrialResult } from './report.ts';
import { notTriedOf, whyUnconfirmed } from './report-text.ts';

/** A test case for each trial that has run, one for all that have not, and one for an inconclusive run, which fails if `isStrict`. */
export function junitOf(report: ExploreReport, isStrict: boolean): string {
  const cases = report.trials.map((trial) => caseOf(trial, report));
  const notTried = notTriedOf(report);
  if (notTried) cases.push({ name: 'not tried', element: 'skipped', message: notTried });
  if (report.verdict === 'inconclusive') {
    const message = report.inconclusive.join('; ');
    cases.push({ name: 'inconclusive', element: isStrict ? 'failure' : 'skipped', message });
  }
  return junitXml('orrery explore', cases);
}

function caseOf({ name, seconds, status, headlines }: TrialResult, report: ExploreReport): JunitCase {
  if (status === 'passed') return { name, seconds };
  if (status === 'skipped')
    return { name, seconds, element: 'skipped', message: 'no fault struck, and no change was accepted' };
  if (status === 'unjudged')
    return { name, seconds, element: 'skipped', message: 'not judged: the operator or its baseline was stuck' };
  const findings = report[status === 'failed' ? 'findings' : status].filter(({ trials }) => trials.includes(name));
  const text = findings
    .flatMap((finding) => [finding, ...finding.related.filter(({ headline }) => headlines.includes(headline))])
    .map(({ story }) => story)
    .join('\n\n');
  const message = headlines.join('; ');
  if (status === 'failed') return { name, seconds, element: 'failure', message, text };
  const label = status === 'accepted' ? status : `unconfirmed, ${findings.map(whyUnconfirmed).join('; ')}`;
  return { name, seconds, element: 'skipped', message: `${label}: ${message}`, text };
}
