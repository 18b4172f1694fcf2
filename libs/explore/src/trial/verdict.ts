import type { Finding } from '@orrery/testing/trials';
import { countId } from '../plans/calm-runs.ts';
import { checkFailure } from '../scenario/checks.ts';
import { differencesFrom, differencesText, headlineOf, isIgnored, kindOf } from '../state/comparison.ts';
import type { Change } from '../state/live-objects.ts';
import type { TrialContext } from './trial-order.ts';

/** Judges the state after a step, and what the operator has created and deleted on the way. */
export class Verdict {
  /** Which creations and deletions count; a fault may make some of them necessary. */
  counts: (change: Change) => boolean = () => true;
  private readonly counted: Change[] = [];

  constructor(private readonly context: TrialContext) {}

  changed(change: Change): void {
    const { scenario, objects, record, plan } = this.context;
    if (!change.isByOperator) return;
    // No cache is current enough to avoid that, and the garbage collector cleans up.
    const isForDeletedOwner =
      change.effect === 'creates' &&
      change.object.metadata.ownerReferences?.some(
        ({ uid }) => objects.get(uid)?.fields.has('metadata.deletionTimestamp') ?? true,
      );
    const isCounted = change.effect !== 'updates' && !isForDeletedOwner && record.step >= plan.from;
    if (isCounted && this.counts(change) && !isIgnored(scenario.ignore, change.key)) this.counted.push(change);
    for (const [index, expression] of scenario.always.entries()) {
      const failure = checkFailure(expression, objects.byName);
      if (failure) record.find(`always[${index}] does not hold`, failure);
    }
  }

  /** More creations or deletions than in any calm run. No later write can make up for them. */
  get excess(): Finding | undefined {
    const { expectations, plan, record } = this.context;
    const steps = expectations?.slice(plan.from, record.step + 1) ?? [];
    for (const [id, changes] of Map.groupBy(expectations ? this.counted : [], countId)) {
      const allowed = steps.reduce((sum, { counts }) => sum + (counts.get(id) ?? 0), 0);
      const isRenamed = expectations?.some(({ baseline }) => baseline.renamed.has(kindOf(changes[0]?.key ?? '')));
      if (changes.length <= allowed || (allowed === 0 && isRenamed)) continue;
      return {
        headline: `the operator ${id} too often in "${this.stepName}"`,
        detail: `Calm runs: at most ${allowed}. This trial: ${changes.length}.`,
      };
    }
    return undefined;
  }

  /** What is wrong with the present state. */
  get problem(): Finding | undefined {
    return this.stuckFinalizer() ?? this.difference() ?? this.failedCheck();
  }

  private get stepName(): string | undefined {
    return this.context.scenario.steps[this.context.record.step]?.name;
  }

  private stuckFinalizer(): Finding | undefined {
    const { objects, scenario } = this.context;
    for (const {
      key,
      object: { metadata },
    } of objects.all) {
      const finalizer = metadata.finalizers?.find(
        (name) => !/^(foregroundDeletion|orphan)$|kubernetes\.io\//.test(name),
      );
      if (metadata.deletionTimestamp && finalizer && !isIgnored(scenario.ignore, key))
        return {
          headline: `${key} is stuck on the finalizer ${finalizer}`,
          detail: `The operator's last output:\n${this.context.operator.output}`,
        };
    }
    return undefined;
  }

  private difference(): Finding | undefined {
    const { expectations, objects, record, scenario } = this.context;
    const baseline = expectations?.[record.step]?.baseline;
    const differences = baseline ? differencesFrom(baseline, objects.state, scenario.ignore) : [];
    const [first] = differences;
    return (
      first && {
        headline: headlineOf(first),
        detail: `After "${this.stepName}", calm runs → this trial:\n${differencesText(differences)}`,
      }
    );
  }

  private failedCheck(): Finding | undefined {
    const { objects, record, scenario } = this.context;
    const check = scenario.steps[record.step]?.check;
    const detail = check === undefined ? undefined : checkFailure(check, objects.byName);
    return detail === undefined ? undefined : { headline: `the check of "${this.stepName}" does not hold`, detail };
  }
}
