import { html } from '@orrery/chaos';
import { plain } from '@orrery/runtime';
import type { Fault } from '../plans/trial-plan.ts';

export interface SavedFinding {
  readonly headline: string;
  readonly faults: readonly Fault[];
  /** The whole report, for people. */
  readonly story: string;
  /** Paths. */
  readonly plan: string;
  readonly recording: string;
}

export interface TrialResult {
  readonly name: string;
  readonly seconds: number;
  /** `skipped`: its fault was not reached, or its values were rejected. `unconfirmed`: its finding did not repeat. */
  readonly status: 'passed' | 'failed' | 'skipped' | 'unconfirmed';
  readonly headlines: readonly string[];
}

export interface ExploreReport {
  readonly findings: SavedFinding[];
  /** The calm runs too. */
  readonly trials: TrialResult[];
  /** How often each fault has struck, without the trials that confirm findings. */
  readonly faults: Partial<Record<Fault, number>>;
  planned: number;
  pruned: number;
}

export function summaryOf({ findings, trials, planned, pruned }: ExploreReport): string {
  const count = (status: TrialResult['status']) => trials.filter((trial) => trial.status === status).length;
  const counts = { skipped: count('skipped'), unconfirmed: count('unconfirmed'), pruned };
  const remarks = Object.entries(counts).flatMap(([what, number]) => (number > 0 ? `, ${number} ${what}` : []));
  return `${findings.length} ${findings.length === 1 ? 'finding' : 'findings'} in ${trials.length} of ${planned} trials${remarks.join('')}`;
}

/** One test case for each trial that has run. */
export function junitOf({ findings, trials }: ExploreReport): string {
  const cases = trials.map(({ name, seconds, status, headlines }) => {
    const stories = findings.filter(({ headline }) => headlines.includes(headline)).map(({ story }) => story);
    const message = plain(headlines.join('; '));
    const content = {
      passed: html``,
      failed: html`<failure message="${message}">${stories.join('\n\n')}</failure>`,
      skipped: html`<skipped/>`,
      unconfirmed: html`<skipped message="did not repeat: ${message}"/>`,
    }[status];
    return html`<testcase classname="orrery explore" name="${plain(name)}" time="${seconds.toFixed(3)}">${content}</testcase>`;
  });
  const count = (...statuses: TrialResult['status'][]) =>
    trials.filter(({ status }) => statuses.includes(status)).length;
  const suite = html`<testsuite name="orrery explore" tests="${trials.length}" failures="${count('failed')}" skipped="${count('skipped', 'unconfirmed')}">\n${cases}\n</testsuite>`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${suite.text.replace(/[\ufffe\uffff]/g, '\ufffd')}\n</testsuites>\n`;
}
