import { shrink } from '@orrery/testing/trials';
import type { TrialPlan } from '../plans/trial-plan.ts';
import type { Failure } from './failure.ts';

/** Runs a plan, and resolves to its failure if the finding repeats. `waitFactor` multiplies the wait for the operator's own timers. */
export type Retry = (plan: TrialPlan, waitFactor?: number) => Promise<Failure | undefined>;

const shrinkTrialsMax = 15;
const waitFactor = 3;

/**
 * A finding has to repeat twice: with a longer wait, in which an operator that is only slow recovers, and then shrunk and from the first step, without the
 * baseline's snapshot. A race does not repeat each time, so each attempt goes on where the last one has failed.
 */
export class Confirmation {
  hasRepeated = false;

  /** `isSlow`: both repeats run at once, unless the plan can shrink. */
  constructor(
    private plan: TrialPlan,
    private readonly isSlow: boolean,
  ) {}

  async attempt(retry: Retry): Promise<Failure | undefined> {
    if (!this.hasRepeated) {
      const { plan } = this;
      const isAtOnce = this.isSlow && plan.chances.length + (plan.field?.edits.length ?? 0) <= 1;
      const [patient, whole] = await Promise.all([retry(plan, waitFactor), isAtOnce && retry({ ...plan, from: 0 })]);
      if (patient === undefined) return undefined;
      this.hasRepeated = true;
      if (whole) return whole;
      this.plan = { ...(await shrunk(patient, retry)).plan, from: 0 };
    }
    return (await retry(this.plan)) ?? retry(this.plan);
  }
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
