import { type Finding, shrink } from '@orrery/testing/trials';
import type { TrialPlan } from '../plans/trial-plan.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';

export interface Failure {
  readonly plan: TrialPlan;
  readonly outcome: TrialOutcome;
  readonly finding: Finding;
}

export interface RunOptions {
  /** Multiplies the wait for the operator's own timers. */
  readonly waitFactor?: number;
  readonly recording?: string;
}

type Run = (plan: TrialPlan, options?: RunOptions) => Promise<TrialOutcome>;
type Retry = (plan: TrialPlan, options?: RunOptions) => Promise<Failure | undefined>;

const shrinkTrialsMax = 15;
const waitFactor = 3;

/**
 * Shrinks a failure and repeats it twice: with a longer wait, in which an operator that is only slow recovers, and from the first step, without a calm run's
 * snapshot. `undefined` unless both fail in the same way.
 */
export async function confirm(first: Failure, run: Run, recording: string): Promise<Failure | undefined> {
  const retry: Retry = async (plan, options) => {
    const outcome = await run(plan, options);
    const finding = outcome.findings.find(({ headline }) => headline === first.finding.headline);
    return finding && trimmed({ plan, outcome, finding });
  };
  const patient = await retry(trimmed(first).plan, { waitFactor });
  if (patient === undefined) return undefined;
  const whole = { ...(await shrunk(patient, retry)).plan, from: 0 };
  return (await retry(whole, { recording })) ?? retry(whole, { recording });
}

/** Without the steps after the finding, and the faults that did not strike. */
function trimmed(failure: Failure): Failure {
  return { ...failure, plan: { ...failure.plan, to: failure.outcome.step, chances: failure.outcome.struck } };
}

function shrunk(failure: Failure, retry: Retry): Promise<Failure> {
  const { plan } = failure;
  const { field } = plan;
  const trialsMax = shrinkTrialsMax;
  if (field === undefined)
    return shrink(failure, {
      trialsMax,
      partsOf: (one) => one.plan.chances,
      retry: (chances) => retry({ ...plan, chances }),
    });
  return shrink(failure, {
    trialsMax,
    partsOf: (one) => one.plan.field?.edits ?? [],
    retry: (edits) => retry({ ...plan, field: { ...field, edits } }),
  });
}
