import type { ApiObject, ResourceType } from '@orrery/api/objects';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { Chance, FaultPlan } from '../trials/fault-plan.ts';
import type { Finding, StoryLine } from '../trials/story.ts';
import { nameOf } from './fault-choice.ts';
import { faultText } from './fault-texts.ts';
import type { Fault } from './reconciler-test.ts';

/** Of one kind in one step, so that a controller gets through in the end. */
const faultsMax = 100;
/** Requests that fail in one step: each doubles the controller's back-off, which has to stay below a test's patience. */
const failuresMax = 12;
const failing: readonly Fault[] = ['error', 'lost-answer', 'conflict'];

export const failingKeyHeadline = 'a key still fails at the end';

/** What happens in one trial: the faults that strike, the story, and the first finding. */
export class TrialRecord {
  readonly struck: Chance<Fault>[] = [];
  readonly lines: StoryLine[] = [];
  /** What the controller has watched. */
  readonly resources = new Map<string, ResourceType<ApiObject>>();
  /** The faults that have had a chance. */
  readonly offered = new Set<Fault>();
  /** By step: how long its check took to hold for the first time. */
  readonly checkTimes = new Map<number, Milliseconds>();
  finding: Finding | undefined;
  /** After the last step no fault strikes. */
  isOver = false;
  /** When the last line was noted. */
  lastAt: Milliseconds;
  /** -1 while the controller first starts. */
  private step = -1;
  private readonly begunAt: Milliseconds;
  private readonly occurrences = new Map<string, number>();

  constructor(
    private readonly plan: FaultPlan<Fault>,
    /** Names in the catalogue. */
    private readonly without: readonly string[],
    private readonly clock: Clock,
  ) {
    this.begunAt = clock.monotonic();
    this.lastAt = this.begunAt;
  }

  beginStep(): void {
    this.step += 1;
    this.occurrences.clear();
  }

  /** Offers the plan a chance, and tells whether the fault strikes. */
  strikes(fault: Fault, target = ''): boolean {
    if (this.step < 0 || this.isOver || this.finding !== undefined) return false;
    if (this.without.length > 0 && this.without.includes(nameOf({ fault, target }))) return false;
    this.offered.add(fault);
    const place = `${fault} ${target}`;
    const chance = { fault, step: this.step, target, occurrence: this.occurrences.get(place) ?? 0 };
    this.occurrences.set(place, chance.occurrence + 1);
    if (!this.plan.strikes(chance) || this.isUsedUp(fault)) return false;
    this.struck.push(chance);
    this.note('FAULT', faultText(chance));
    return true;
  }

  note(who: StoryLine['who'], text: string): void {
    this.lastAt = this.clock.monotonic();
    if (this.finding === undefined) this.lines.push({ at: this.lastAt - this.begunAt, who, text });
  }

  find(headline: string, detail: string, cause?: unknown): void {
    this.finding ??= { headline, detail, cause };
  }

  private isUsedUp(fault: Fault): boolean {
    const count = (kinds: readonly Fault[]) =>
      this.struck.filter((one) => one.step === this.step && kinds.includes(one.fault)).length;
    if (failing.includes(fault)) return count(failing) >= failuresMax;
    return count([fault]) >= (fault === 'slow' ? failuresMax : faultsMax);
  }
}
