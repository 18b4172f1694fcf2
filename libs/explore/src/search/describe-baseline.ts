import { baselineText } from '../baseline/baseline-text.ts';
import { checkLoopbackUse } from '../baseline/host-needed.ts';
import { unusedOperands } from '../baseline/unused-operands.ts';
import type { TrialPlan } from '../plans/trial-plan.ts';
import { ExploreError } from '../scenario/scenario.ts';
import type { Course } from './course.ts';

export interface BaselineOptions {
  /** Instead of the planned trials. */
  readonly replay: TrialPlan | undefined;
  /** The user has not asked for the operator's pod, so the caller tries the host after a `HostNeededError`. */
  readonly mayUseHost: boolean;
  onNote(text: string): void;
}

/** Prints what the baseline has shown. Throws `ExploreError` if no trial could show more. */
export async function describeBaseline(
  { scenario, calm, diagnosis, pending }: Course,
  { replay, mayUseHost, onNote }: BaselineOptions,
): Promise<void> {
  for (const warning of [...pending, ...(await unusedOperands(scenario, calm))]) onNote(`WARNING: ${warning}`);
  const text = baselineText(scenario.steps, calm, diagnosis);
  if (mayUseHost) checkLoopbackUse(text);
  if (calm.length > 0) onNote(text);
  const writeCount = calm.flatMap(({ writes }) => writes).length;
  const watched = [...new Set(calm.flatMap((step) => step.watched))].sort().join(', ');
  if (writeCount === 0 && replay === undefined) {
    const cause = watched
      ? `, although it got the events of ${watched}: does it wait on a timer or a schedule?`
      : ': does it watch the kind and the namespace of these objects?';
    throw new ExploreError(`the operator has changed nothing in any step${cause}`);
  }
  if (calm.some(({ ending }) => ending.timing?.followsClock))
    onNote("The operator follows the cluster's clock, so its waits are skipped.");
  onNote(`The operator makes ${writeCount} writes in ${calm.length} steps, and watches ${watched || 'nothing'}.`);
}
