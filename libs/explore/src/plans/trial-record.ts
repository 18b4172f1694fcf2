import type { Clock, Milliseconds } from '@orrery/runtime';
import { type Chance, calm, exactly, type FaultPlan, type Finding, type StoryLine } from '@orrery/testing/trials';
import type { Difference } from '../state/comparison.ts';
import { type Fault, faultTexts, restartsOnOldState, type TrialPlan } from './trial-plan.ts';

export interface TrialFinding extends Finding {
  /** All of them, if it comes from a comparison. The headline is about the first. */
  readonly differences?: readonly Difference[] | undefined;
  /** It is a request that RBAC has denied. */
  readonly isDenial?: boolean;
  /** A longer wait might end it. */
  readonly mayBeSlowness?: boolean;
}

/** What happens in one trial: the faults that strike, the timeline, and the findings. */
export class TrialRecord {
  struck: Chance<Fault>[] = [];
  lines: StoryLine[] = [];
  /** The first one, which ends the trial. */
  finding: TrialFinding | undefined;
  /** By headline: RBAC denials and slow loops, after which the trial goes on. */
  readonly remarks = new Map<string, TrialFinding>();
  /** The fields that have differed from the baseline before any fault, as `KEY PATH`. */
  noise: string[] = [];
  /** It sets values that nobody has chosen. */
  inventsValues = false;
  step = -1;
  private plan: FaultPlan = calm;
  private begunAt: Milliseconds = 0;
  private known: readonly string[] = [];

  constructor(
    plan: TrialPlan,
    private readonly clock: Clock,
    known: readonly string[] = [],
  ) {
    this.begin(plan, known);
  }

  get hasNewDenial(): boolean {
    return [...this.remarks.values()].some(({ isDenial }) => isDenial);
  }

  /** Forgets the last trial. `known` are the headlines of the baseline's remarks, which every trial would have. */
  begin({ name, from, chances, field, screening }: TrialPlan, known: readonly string[]): void {
    [this.struck, this.lines, this.noise] = [[], [], []];
    this.finding = undefined;
    this.remarks.clear();
    this.inventsValues = !!(field ?? screening);
    this.known = known;
    this.plan = exactly(name, chances);
    this.step = from - 1;
    this.begunAt = this.clock.monotonic();
  }

  remark(finding: TrialFinding): void {
    if (!this.known.includes(finding.headline)) this.remarks.set(finding.headline, finding);
  }

  /** Does the plan have this fault here? Each strikes once. */
  strikes(fault: Fault, target = '', occurrence = 0): boolean {
    const chance = { fault, step: this.step, target, occurrence };
    if (!this.plan.strikes(chance) || exactly('struck', this.struck).strikes(chance)) return false;
    this.struck.push(chance);
    if (!restartsOnOldState.some((later) => later === fault)) this.note('FAULT', faultTexts[fault](target));
    return true;
  }

  note(who: StoryLine['who'], text: string): void {
    if (this.finding === undefined) this.lines.push({ at: this.clock.monotonic() - this.begunAt, who, text });
  }

  /** For what can end a trial at any moment, such as a crash. A check returns its finding instead. */
  find(headline: string, detail: string): void {
    this.finding ??= { headline, detail };
  }
}
