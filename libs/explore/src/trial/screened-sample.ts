import { isDeepStrictEqual } from 'node:util';
import { type Baseline, type Difference, differencesFrom, isMissing, kindOf, type State } from '../state/comparison.ts';
import { type Condition, conditionsOf, hasLapsed } from '../state/conditions.ts';
import { delayedRetries } from '../state/delayed-retries.ts';
import type { LiveObject } from '../state/live-objects.ts';
import { followsSpec } from '../state/missed-updates.ts';
import { isScheduled } from '../state/object-fields.ts';
import type { Content } from '../updates/sample-content.ts';
import type { ScreeningResult } from '../updates/screening.ts';
import { EditedSample } from './edited-sample.ts';
import type { Judgement } from './judgement.ts';
import { TrialOver } from './trial-over.ts';
import type { TrialParts } from './trial-parts.ts';

export interface ScreeningOutcome {
  /** Never `failed`: a screening only names suspects. */
  readonly judgement: Judgement;
  /** Left out if it is skipped. */
  readonly result?: ScreeningResult;
  /** It has ended early, with the sample in an unknown state. */
  readonly isCutShort?: boolean;
}

/** Of one object after one change; more look like a loop. */
const writesMax = 25;
/** Fewer may be left from the previous change, or come before the operator replaces the object. */
const refusalsMax = 3;

/** A sample that goes through many changes, with a quick look after each. Nothing here waits for the operator's timers, so it only raises suspicions. */
export class ScreenedSample {
  readonly content: Content;
  private readonly sample: EditedSample;
  private wasFailing = false;
  private readonly firstConditions: readonly Condition[];
  private readonly usual: readonly string[];

  constructor(
    private readonly parts: TrialParts,
    live: LiveObject,
    private readonly baseline: Baseline,
  ) {
    this.sample = new EditedSample(parts.context, parts.rest, live);
    this.content = this.sample.originalContent;
    this.firstConditions = conditionsOf(live.object);
    this.usual = this.unready;
  }

  /** With what the API server has defaulted. */
  get current(): Content {
    return this.sample.content;
  }

  /** Pods and conditions are as ready as they first were, and the operator has got past its errors. */
  get isHealthy(): boolean {
    return this.isReady && !this.isFailing;
  }

  /** See `EditedSample`. */
  get hasOutlastedDeletion(): boolean {
    return this.sample.hasOutlastedDeletion;
  }

  /** Only its own conditions say that something is wrong. */
  get hasStaleCondition(): boolean {
    return this.sample.newComplaints.length > 0 && this.unready.every((key) => key === this.sample.original.key);
  }

  get isFailing(): boolean {
    const { context, verdict } = this.parts;
    if (this.isRetrying) return true;
    const usual = context.expectations?.[context.record.step]?.errors ?? [];
    return context.operator.writes.invalid.length > 0 || verdict.ending.errors.some(({ id }) => !usual.includes(id));
  }

  /** In other objects, and in its status. */
  changesSince(state: State): Difference[] {
    const { context, verdict } = this.parts;
    return differencesFrom({ ...this.baseline, state }, context.objects.state, verdict.ignore).filter(
      ({ key, path }) => key !== this.sample.original.key || path.startsWith('status'),
    );
  }

  /** Those of them that depend on nothing but its content. */
  effectsSince(state: State): Difference[] {
    return this.changesSince(state).filter((one) => followsSpec(one, state));
  }

  /** False if it is rejected. Without `isDone`, it does not wait. */
  async update(text: string, content: Content, isDone?: () => boolean): Promise<boolean> {
    this.begin();
    if (!(await this.sample.set(text, content))) return false;
    if (isDone) await this.settle(isDone);
    return true;
  }

  /** False if it is rejected. Waits for the operator's timers only as long as `isDue`. */
  async recreate(text: string, content: Content, isDue: () => boolean): Promise<boolean> {
    if (!(await this.sample.recreate(text, content))) return false;
    this.begin();
    await this.settle(() => !isDue());
    if (isDue() && !this.isFailing) await this.parts.rest.until(() => !isDue() || this.isFailing);
    return true;
  }

  /** Creates it again with content that has led to `state`. False if that does not come back. */
  async reset(content: Content, state: State): Promise<boolean> {
    const isDue = () => this.effectsSince(state).some(isMissing);
    return (await this.recreate('as it was', content, isDue)) && !isDue() && this.isHealthy;
  }

  private get isRetrying(): boolean {
    return delayedRetries((this.sample.live ?? this.sample.original).object).length > 0;
  }

  private get isReady(): boolean {
    const { unready, usual } = this;
    if (this.isRetrying) return false;
    return unready.length === 0 || isDeepStrictEqual(unready, usual);
  }

  private get unready(): string[] {
    const { context, verdict } = this.parts;
    const pods = context.objects.all.filter(
      ({ key, fields }) =>
        kindOf(key) === 'Pod' &&
        !isScheduled(key) &&
        (fields.has('metadata.deletionTimestamp') ||
          (fields.get('status.ready') !== 'true' && fields.get('status.phase') !== 'Succeeded')),
    );
    const conditions = verdict.ending.conditions.filter(
      (one) => one.meaning === 'unready' || hasLapsed(one, this.firstConditions),
    );
    return [...pods, ...conditions].map(({ key }) => key).sort();
  }

  private begin(): void {
    const { context, verdict } = this.parts;
    context.operator.writes.beginStep();
    verdict.beginStep();
  }

  private async settle(isDone: () => boolean): Promise<void> {
    const { operator, record } = this.parts.context;
    const isLooping = () =>
      operator.writes.observed.some(({ effect, occurrence }) => effect !== 'creates' && occurrence >= writesMax);
    await this.parts.rest.briefly(
      () => isDone() && this.isReady,
      () => isLooping() || operator.writes.invalid.length >= refusalsMax,
    );
    // A reconcile of the previous content may have failed once more.
    if (operator.writes.invalid.length === 1 && this.wasFailing) this.begin();
    this.wasFailing = operator.writes.invalid.length > 0;
    if (isLooping()) record.find('the operator seems to loop', '');
    if (record.finding || record.hasNewDenial) throw new TrialOver();
  }
}
