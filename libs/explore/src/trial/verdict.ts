import type { Finding } from '@orrery/testing/trials';
import type { TrialFinding } from '../plans/trial-record.ts';
import { checkFailure } from '../scenario/checks.ts';
import { isCustom } from '../state/compared-objects.ts';
import {
  type Difference,
  differencesFrom,
  differencesText,
  headlineOf,
  idOf,
  isIgnored,
  isMissing,
} from '../state/comparison.ts';
import { hiddenVariables } from '../state/hidden-variables.ts';
import type { Change } from '../state/live-objects.ts';
import { isScheduled } from '../state/object-fields.ts';
import { type StepEnding, signsOfBeingStuck, stepEnding } from '../state/step-ending.ts';
import { failed, type Judgement, passedUnless, unjudged } from './judgement.ts';
import { liveObjectOf } from './step-actions.ts';
import type { TrialContext } from './trial-order.ts';
import { type CountedWrite, excessOf } from './write-counts.ts';

const interruptions = ['kill-after-write', 'kill-before-write', 'lost-response', 'error'];

/** Judges the state after a step, and what the operator has created and deleted on the way. */
export class Verdict {
  /** Which creations and deletions count; a fault may make some of them necessary. */
  counts: (change: Change) => boolean = () => true;
  /** The operator's caches show an old state. */
  isOnOldState = false;
  /** The user's `always` is about the user's steps, and may not hold while a field trial re-creates its sample. */
  checksInvariants = true;
  private readonly counted: CountedWrite[] = [];
  /** By uid. */
  private readonly createdInStep = new Map<string | undefined, number>();
  private hasCreated = false;
  /** Positions in the operator's log, and the objects' version at that change. */
  private readonly logged = { atStep: 0, atChange: 0, version: 0 };

  constructor(private readonly context: TrialContext) {}

  get ignore(): string[] {
    return [...this.context.scenario.ignore, ...this.context.record.noise];
  }

  /** False where this trial may rightly have got further than the baseline, or less far. */
  get isComparable(): boolean {
    const doubt = this.context.expectations?.[this.context.record.step]?.doubt;
    return doubt === undefined || (doubt === 'idle' && !this.hasCreated);
  }

  /** Waiting longer would not change the verdict. */
  get isDecided(): boolean {
    return !!this.excess() || !(this.stuckFinalizer() ?? this.difference() ?? this.failedCheck());
  }

  get ending(): StepEnding {
    const { objects, operator } = this.context;
    return stepEnding(objects.all, operator.log.since(this.logged.atStep), operator.log.since(this.logged.atChange));
  }

  /** The operator is stuck on a connection, which no simulated pod accepts. */
  get isDisconnected(): boolean {
    const { ending } = this;
    return ending.errors.some(({ isOfConnection }) => isOfConnection) && signsOfBeingStuck(ending).length > 0;
  }

  beginStep(): void {
    this.logged.atStep = this.context.operator.log.position;
  }

  changed(change: Change): void {
    const { scenario, objects, record, operator } = this.context;
    if (objects.version !== this.logged.version) this.logged.atChange = operator.log.position;
    this.logged.version = objects.version;
    if (change.effect === 'creates') this.createdInStep.set(change.object.metadata.uid, record.step);
    if (!change.isByOperator) return;
    this.hasCreated ||= change.effect === 'creates';
    if (change.effect !== 'updates') this.count(change);
    if (this.context.plan.isCalm) this.checkVariables(change);
    for (const [index, expression] of this.checksInvariants ? scenario.always.entries() : []) {
      const failure = checkFailure(expression, objects.byName);
      if (failure) record.find(`always[${index}] does not hold`, failure);
    }
  }

  /** What is wrong, now that the operator has had its time. */
  conclude(): Judgement {
    const excess = this.excess();
    if (excess) return failed(excess);
    this.learnNoise();
    const problem = this.stuckFinalizer() ?? this.difference();
    if (problem === undefined) return passedUnless(this.failedCheck());
    // In a trial, a failed connection that the baseline does not have may be what the fault has broken.
    const { expectations, scenario, record } = this.context;
    if (expectations ? this.isComparable : scenario.steps[record.step]?.check || !this.isDisconnected)
      return failed(problem);
    if (this.isBehindStuckBaseline(problem)) return failed(problem);
    return { kind: 'unjudged', finding: this.failedCheck() };
  }

  /** For a difference that is a bug only if the baseline shows how the operator is meant to work. */
  ofDifference(finding: TrialFinding): Judgement {
    return this.isComparable ? failed(finding) : unjudged;
  }

  /** Masks the fields that differ before any fault. Beside a missing or surplus object, they are its consequences instead. */
  learnNoise(): void {
    const { record } = this.context;
    if (record.lines.some(({ who }) => who === 'FAULT') || this.stuckFinalizer()) return;
    const differences = this.differences();
    if (differences.every(({ path }) => path !== ''))
      record.noise.push(...differences.map(({ key, path }) => idOf(key, path)));
  }

  /** However far the baseline is from ready, an interrupted first step has to get as far. In later ones the operator may be blocked. */
  private isBehindStuckBaseline({ differences: [first] = [] }: TrialFinding): boolean {
    const { expectations, record } = this.context;
    const isInterrupted = record.struck.length > 0 && record.struck.every(({ fault }) => interruptions.includes(fault));
    if (!first || !isMissing(first) || !isInterrupted || record.step > 0) return false;
    return expectations?.[0]?.errors.length === 0 && !this.isDisconnected;
  }

  private checkVariables({ key, object }: Change): void {
    const { scenario, record } = this.context;
    const names = isIgnored(scenario.ignore, key) ? [] : hiddenVariables(object, scenario.steps);
    if (names.length === 0) return;
    record.remark({
      headline: `the operator defines ${names.join(', ')} more than once in a ${object.kind}`,
      detail: `A container of ${key} has different values for one environment variable. Only the last counts, and a patch or apply may drop it.`,
    });
  }

  private count(change: Change): void {
    const { objects, record, plan } = this.context;
    const { key, effect, object } = change;
    if (record.step < plan.from || !this.counts(change) || isScheduled(key) || isIgnored(this.ignore, key)) return;
    const owners = effect === 'creates' ? (object.metadata.ownerReferences ?? []) : [];
    // No cache is current enough to avoid that, and the garbage collector cleans up.
    if (owners.some(({ uid }) => objects.get(uid)?.fields.has('metadata.deletionTimestamp') ?? true)) return;
    const uid = owners[0]?.uid ?? '';
    const createdInStep = this.createdInStep.get(uid) ?? -1;
    const owner = createdInStep >= plan.from ? { uid, createdInStep } : undefined;
    this.counted.push({ key, effect, owner, isDueToOldState: this.isOnOldState });
  }

  /** No later write can make up for too many creations or deletions. */
  private excess(): Finding | undefined {
    const { expectations, plan, record } = this.context;
    const excess = expectations && excessOf(this.counted, expectations, { from: plan.from, to: record.step });
    return (
      excess && {
        headline: `the operator ${excess.id} too often in "${this.stepName}"`,
        detail: `Baseline: at most ${excess.allowed}. This trial: ${excess.count}.`,
      }
    );
  }

  private get stepName(): string | undefined {
    return this.context.scenario.steps[this.context.record.step]?.name;
  }

  stuckFinalizer(): TrialFinding | undefined {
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
          mayBeSlowness: true,
        };
    }
    return undefined;
  }

  private differences(): Difference[] {
    const { expectations, objects, record } = this.context;
    const baseline = expectations?.[record.step]?.baseline;
    return baseline
      ? differencesFrom(baseline, objects.state, this.ignore).filter((one) => !this.isOfUnseenSample(one))
      : [];
  }

  /** What outlives a sample in the baseline, such as a PVC, is rightly missing if the sample came and went unseen. */
  private isOfUnseenSample(difference: Difference): boolean {
    const { scenario, record, objects, expectations, initial } = this.context;
    const missed = record.step - 1;
    if (
      !isMissing(difference) ||
      !record.struck.some(({ fault, step }) => fault === 'missed-states' && step === missed)
    )
      return false;
    const remaining = scenario.steps[missed]?.objects.flatMap((one) => liveObjectOf(objects, one) ?? []) ?? [];
    const before = expectations?.[missed - 1]?.baseline ?? initial;
    return (
      scenario.steps[record.step]?.action === 'delete' &&
      !remaining.some(({ type }) => isCustom(type)) &&
      !before?.state.has(difference.key)
    );
  }

  private difference(): TrialFinding | undefined {
    const differences = this.differences();
    const [first] = differences;
    return (
      first && {
        headline: headlineOf(first),
        detail: `After "${this.stepName}", baseline → this trial:\n${differencesText(differences)}`,
        differences,
      }
    );
  }

  private failedCheck(): TrialFinding | undefined {
    const { objects, record, scenario } = this.context;
    const check = scenario.steps[record.step]?.check;
    const detail = check === undefined ? undefined : checkFailure(check, objects.byName);
    return detail === undefined
      ? undefined
      : { headline: `the check of "${this.stepName}" does not hold`, detail, mayBeSlowness: true };
  }
}
