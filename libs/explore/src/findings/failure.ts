import { faultName } from '@orrery/chaos';
import { type Fault, situationTexts, type TrialPlan } from '../plans/trial-plan.ts';
import type { TrialFinding } from '../plans/trial-record.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';

/** A finding, with the run in which it was seen. */
export interface Failure {
  /** Without the steps after the finding, and the faults that did not strike. */
  readonly plan: TrialPlan;
  readonly outcome: TrialOutcome;
  readonly finding: TrialFinding;
  /** The headlines of the RBAC denials that `finding` stands for. */
  readonly denials?: readonly string[];
}

/** What identifies a failure: small enough to keep for a whole run. */
export type Sighting = Omit<Failure, 'outcome'>;

export function failureOf(plan: TrialPlan, outcome: TrialOutcome, finding: TrialFinding): Failure {
  return { plan: { ...plan, to: outcome.step, chances: outcome.struck }, outcome, finding };
}

/** The failures of one run as one, if RBAC has denied a request: whatever else went wrong probably follows from that. */
export function withDenialsJoined(failures: readonly Failure[]): readonly Failure[] {
  const denied = failures
    .filter(({ finding }) => finding.isDenial)
    .sort((a, b) => (a.finding.headline < b.finding.headline ? -1 : 1));
  const [first, ...more] = denied;
  if (first === undefined) return failures;
  const others = more.length === 0 ? '' : ` and ${more.length} more ${more.length === 1 ? 'request' : 'requests'}`;
  const results = failures
    .filter(({ finding }) => !finding.isDenial)
    .map(({ finding }) => `\nProbably as a result, ${finding.headline}.\n${finding.detail}`);
  const detail = [...denied.map(({ finding }) => finding.detail), ...results].join('\n');
  const finding = { headline: first.finding.headline + others, detail, isDenial: true };
  return [{ ...first, finding, denials: denied.map((one) => one.finding.headline) }];
}

export function faultsOf({ chances }: TrialPlan): Fault[] {
  return [...new Set(chances.map(({ fault }) => fault))];
}

/** `ConfigMap default/a is missing, after downtime`. */
export function titleOf({ plan, finding: { headline } }: Sighting): string {
  const faults = faultsOf(plan).map((id) => faultName('explore', id));
  if (plan.field) return `${headline}, after a change of ${plan.field.field}`;
  if (plan.situation) return `${headline}, after ${situationTexts[plan.situation.kind]}`;
  return `${headline}, ${faults.length > 0 ? `after ${faults.join(' and ')}` : 'without any fault'}${plan.update ? ' in a generated update' : ''}`;
}
