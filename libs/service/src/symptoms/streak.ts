import type { Milliseconds } from '@orrery/runtime';

/** Outcomes that are remembered. */
const outcomesMax = 8;
/** So many good outcomes in a row end a symptom. */
const recoveryCount = 3;
/** Above the period of a node's Lease, so that an idle kubelet's symptom lasts. */
const forgottenAfter: Milliseconds = 12_000;

export interface StreakRule {
  /** Of the remembered outcomes. */
  readonly badMin: number;
  /** Any good outcome ends it, and it counts only once it has lasted so long. For what also happens in bursts in a healthy cluster. */
  readonly unbrokenFor?: Milliseconds;
}

/** The last outcomes of one kind of work. It has no timer, and so costs nothing while there is no work. */
export class Streak {
  private outcomes: boolean[] = [];
  private firstBadAt: Milliseconds = 0;
  private lastBadAt: Milliseconds = Number.NEGATIVE_INFINITY;
  private detail = '';

  constructor(private readonly rule: StreakRule) {}

  good(): void {
    if (this.outcomes.length === 0) return;
    this.outcomes = [...this.outcomes, true].slice(-outcomesMax);
    if (this.rule.unbrokenFor !== undefined || this.outcomes.slice(-recoveryCount).every(Boolean)) this.outcomes = [];
  }

  bad(detail: string, now: Milliseconds): void {
    if (now - this.lastBadAt > forgottenAfter) this.outcomes = [];
    if (this.outcomes.length === 0) this.firstBadAt = now;
    this.outcomes = [...this.outcomes, false].slice(-outcomesMax);
    this.lastBadAt = now;
    this.detail = detail;
  }

  /** `detail` is that of the last bad outcome. */
  read(now: Milliseconds): { detail: string; ageMs: Milliseconds } | undefined {
    const { badMin, unbrokenFor = 0 } = this.rule;
    const ageMs = Math.round(now - this.lastBadAt);
    const isShown =
      ageMs <= forgottenAfter &&
      this.lastBadAt - this.firstBadAt >= unbrokenFor &&
      this.outcomes.filter((isGood) => !isGood).length >= badMin;
    return isShown ? { detail: this.detail, ageMs } : undefined;
  }
}
