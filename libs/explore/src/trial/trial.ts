import type { ObservedStep } from '../plans/calm-runs.ts';
import { ExploreError, type Step } from '../scenario/scenario.ts';
import type { State } from '../state/comparison.ts';
import type { Change } from '../state/live-objects.ts';
import { clusterProblems } from './cluster-problems.ts';
import { editField } from './edit-field.ts';
import { FaultsAtRest } from './faults-at-rest.ts';
import { type Judgement, skipped, unjudged } from './judgement.ts';
import { Rest } from './rest.ts';
import { screenSample } from './screen-sample.ts';
import type { ScreeningOutcome } from './screened-sample.ts';
import { trySituation } from './situations.ts';
import { act, actAtRest, liveObjectOf } from './step-actions.ts';
import { observeStep } from './step-observer.ts';
import type { TrialContext, TrialOutcome } from './trial-order.ts';
import { TrialOver, UnjudgedTrialOver } from './trial-over.ts';
import { Verdict } from './verdict.ts';
import { WriteLoops } from './write-loops.ts';

/** Takes an operator through the steps of a plan, with its faults. */
export class Trial {
  private readonly rest: Rest;
  private readonly verdict: Verdict;
  private readonly loops: WriteLoops;
  private readonly observed: ObservedStep[] = [];
  private readonly judgements: Judgement[] = [];
  /** Of this step. */
  private changes: Change[] = [];

  constructor(private readonly context: TrialContext) {
    this.rest = new Rest(context);
    this.verdict = new Verdict(context);
    this.loops = new WriteLoops(context, this.rest);
  }

  /** `isReused`: the operator runs already, and is idle. Throws `ExploreError`. */
  async run(isReused: boolean): Promise<Omit<TrialOutcome, 'seconds'>> {
    const { context, rest, verdict } = this;
    const { scenario, plan, objects, operator } = context;
    objects.onChange = (change) => {
      this.changes.push(change);
      operator.writes.changed(change);
      rest.changed(change);
      verdict.changed(change);
      if (plan.isCalm) this.loops.changed(change);
    };
    let initial: State | undefined;
    let last: ScreeningOutcome;
    try {
      if (!isReused) await rest.until(() => true);
      if (plan.isCalm) initial = objects.state;
      for (const step of scenario.steps.slice(plan.from, plan.to + 1)) await this.take(step);
      last = await this.afterSteps();
    } catch (error) {
      if (!(error instanceof TrialOver)) throw error;
      last = { judgement: plan.screening || error instanceof UnjudgedTrialOver ? unjudged : skipped };
    }
    this.enter(last.judgement);
    return { ...(await this.outcome(last)), initial, isReused };
  }

  /** The field, situation or screening of the plan, if it has one. */
  private async afterSteps(): Promise<ScreeningOutcome> {
    const { context, rest, verdict } = this;
    const parts = { context, rest, verdict };
    const { field, situation, screening } = context.plan;
    if (field) return { judgement: await editField(parts, field) };
    if (situation) return { judgement: await trySituation(parts, situation) };
    return screening ? screenSample(parts, screening, this.isUnjudged) : { judgement: skipped };
  }

  private get isUnjudged(): boolean {
    return this.judgements.some(({ kind }) => kind === 'unjudged');
  }

  private enter(judgement: Judgement): void {
    this.judgements.push(judgement);
    if ('finding' in judgement) this.context.record.finding ??= judgement.finding;
  }

  private async outcome({ judgement, result: screened, isCutShort = false }: ScreeningOutcome) {
    const { plan, record, operator, cluster } = this.context;
    const { lines, step, remarks, finding, noise } = record;
    const { isUnjudged } = this;
    const { staleMark } = operator.writes;
    // Its object has not come back, so that restart has not happened.
    const struck = record.struck.filter(({ fault }) => fault !== staleMark?.fault);
    const all = [...remarks.values(), ...(finding ? [finding] : [])];
    const isSpoiled = isCutShort || all.length > 0 || isUnjudged || staleMark !== undefined;
    operator.caches.beginStep();
    // A screening only names suspects, and an operator need not be allowed into a second namespace.
    const isExcused =
      plan.screening || (['other-namespace', 'rival'].includes(plan.situation?.kind ?? '') && record.hasNewDenial);
    const findings = isExcused ? [] : all;
    return {
      ...{ findings, lines, struck, step, isUnjudged, isSpoiled, noise, screened },
      log: findings.length > 0 ? operator.log.text : '',
      isVoid: struck.length === 0 && judgement.kind === 'skipped' && (!finding || !!isExcused),
      observed: this.observed,
      problems: findings.length > 0 ? await clusterProblems(cluster) : undefined,
    };
  }

  private async take(step: Step): Promise<void> {
    const { context, rest, verdict } = this;
    const { record, operator } = context;
    if (record.finding) throw new TrialOver();
    record.step += 1;
    this.changes = [];
    operator.writes.beginStep();
    operator.caches.beginStep();
    verdict.beginStep();
    const isDown = record.strikes('downtime');
    const isMissed = record.strikes('missed-states');
    if (isDown) await operator.kill();
    if (isMissed) operator.caches.hold();
    await this.act(step);
    if (isDown || isMissed) await rest.skipToChange();
    // A finalizer keeps the next step from hiding a deletion.
    if (isMissed && this.isCarriedOut(step)) return;
    operator.caches.release('drop');
    if (record.strikes('recreate') && (await this.isCarriedOutSoon(step))) return;
    await this.judge();
    if (context.expectations === undefined)
      this.observed.push(await observeStep(context, this.changes, { ...verdict.ending, timing: rest.timing }));
    if (context.plan.isCalm) await this.loops.check();
    this.enter(await new FaultsAtRest(context, rest, verdict, () => this.judge()).strike());
  }

  /** A step may need the operator's webhook, or its work on the last step. */
  private async act(step: Step): Promise<void> {
    const { record, operator, expectations } = this.context;
    const isGenerated = record.step > (this.context.plan.update?.after ?? Infinity);
    record.note('test', isGenerated ? `${step.name}: ${JSON.stringify(step.objects[0])}` : step.name);
    if ((await act(this.context, step)) === undefined) return;
    operator.caches.release('drop');
    const failure = await actAtRest({ context: this.context, rest: this.rest }, step);
    if (failure === undefined) return record.note('test', `${step.name}, again now that the operator has caught up`);
    if (expectations === undefined) throw new ExploreError(`the step "${step.name}" fails: ${failure}`);
    record.find(`the step "${step.name}" fails`, failure);
  }

  private isCarriedOut({ action, objects }: Step): boolean {
    return action !== 'delete' || objects.every((object) => !liveObjectOf(this.context.objects, object));
  }

  private async isCarriedOutSoon(step: Step): Promise<boolean> {
    const { clock, scenario } = this.context;
    const end = clock.monotonic() + scenario.timing.requeueWait;
    while (!this.isCarriedOut(step) && clock.monotonic() < end) await this.rest.untilQuiet(0);
    return this.isCarriedOut(step);
  }

  /** A trial goes on as soon as all is as expected. A calm run cannot know that, and waits for the operator's timers. */
  private async judge(): Promise<void> {
    const { verdict, context } = this;
    await this.rest.until(() => context.expectations !== undefined && verdict.isDecided);
    if (!context.record.finding) this.enter(verdict.conclude());
    if (context.record.finding) throw new TrialOver();
  }
}
