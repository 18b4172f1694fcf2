import { formatDuration, type Milliseconds } from '@orrery/runtime';
import type { ProbeAnswer, ProbeRecord, ProbeState } from '../description/result.ts';

/** Changes of its answer that a probe keeps; after them only the newest is replaced. They go into an object's status. */
const answersMax = 100;
const messageLengthMax = 200;
/** Waiting for an answer for longer, and for longer than the interval, counts as time without one. */
const latencyMax: Milliseconds = 1_000;

/** The answers of one probe over time, and what they mean for the verdict. */
export class ProbeTrack {
  private answers: ProbeRecord['answers'][number][] = [];
  private lastAskedAt: Milliseconds = -Infinity;
  private failure: { readonly since: Milliseconds; readonly message: string } | undefined;
  private longest: { readonly length: Milliseconds; readonly message: string } | undefined;
  private violation: string | undefined;
  private lastAnsweredAt: Milliseconds = 0;
  private unanswered: Milliseconds = 0;
  private unconfirmedSince: Milliseconds | undefined;
  private longestUnconfirmed: Milliseconds | undefined;
  /** It has `within`, and has not come true since the last change. */
  private isAwaited: boolean;
  private lastChangeAt: Milliseconds = Infinity;
  private lateness: string | undefined;
  private lateDoubt: string | undefined;

  /** `tolerance`: the longest failure that does not count against the experiment. */
  constructor(
    readonly claim: string,
    private readonly tolerance: Milliseconds,
    private readonly interval: Milliseconds = 0,
    /** It need not hold until so long after the last change. */
    readonly within?: Milliseconds,
  ) {
    this.isAwaited = within !== undefined;
  }

  /** The last change is made. */
  changedAt(at: Milliseconds): void {
    this.lastChangeAt = at;
  }

  /** A question that was put at `askedAt` has got this answer at `at`. A gap in what is known ends no failure. */
  note({ state, message: whole }: ProbeAnswer, askedAt: Milliseconds, at: Milliseconds): void {
    const message = whole.slice(0, messageLengthMax);
    const last = this.answers.at(-1);
    this.noteGap(state, askedAt, at);
    if (this.isAwaited) this.noteAwaited({ state, message }, askedAt);
    if (last?.state !== state || last.message !== message) {
      this.answers[Math.min(this.answers.length, answersMax - 1)] = {
        state,
        message,
        at: state === 'ok' ? at : askedAt,
      };
    }
    this.lastAskedAt = askedAt;
    if (state === 'violated') this.violation ??= message;
    if (state === 'failing' && !this.isAwaited) this.failure ??= { since: askedAt, message };
    if (this.failure && at - this.failure.since >= (this.longest?.length ?? 0)) {
      this.longest = { length: at - this.failure.since, message: this.failure.message };
    }
    if (state === 'ok') this.failure = undefined;
  }

  /** A warning if a failure that it does not tolerate may have gone unseen. */
  get doubt(): string | undefined {
    const { claim, longestUnconfirmed: longest, tolerance, lateDoubt } = this;
    if (lateDoubt !== undefined) return lateDoubt;
    if (longest === undefined || (longest <= tolerance && tolerance > 0)) return undefined;
    return `"${claim}" was not known to hold for ${formatDuration(longest)}, with ${formatDuration(tolerance)} tolerated`;
  }

  get isViolated(): boolean {
    return this.violation !== undefined;
  }

  /** No later answer can make the experiment pass. */
  get hasObjection(): boolean {
    return this.objection(undefined) !== undefined;
  }

  get state(): ProbeState {
    return this.isViolated ? 'violated' : (this.answers.at(-1)?.state ?? 'unknown');
  }

  /** The last question was put at `time` or later, and all was well. */
  holdsSince(time: Milliseconds): boolean {
    return this.lastAskedAt >= time && this.answers.at(-1)?.state === 'ok';
  }

  /** It has had another answer from `time` on than before. */
  hasChangedSince(time: Milliseconds): boolean {
    return this.answers.slice(1).some(({ at }) => at >= time - this.interval);
  }

  /** The steady state is reached: failures on the way there do not count. */
  beginAt(at: Milliseconds): void {
    this.answers = this.answers.slice(-1).map((answer) => ({ ...answer, at }));
    this.longest = undefined;
    this.longestUnconfirmed = undefined;
    this.unanswered = 0;
  }

  /** `missed` says what it means that the probe does not hold now; `undefined` where it means nothing. */
  record(missed: string | undefined): ProbeRecord {
    const objection = this.objection(missed);
    const { claim, answers, tolerance, unanswered, longestUnconfirmed } = this;
    return {
      claim,
      answers: [...answers],
      longestFailure: this.longest?.length ?? 0,
      ...(longestUnconfirmed !== undefined && { unanswered, longestUnconfirmed }),
      ...(Number.isFinite(tolerance) && { tolerance }),
      ...(objection && { objection }),
      ...(objection && this.state === 'ok' && { isLate: true }),
    };
  }

  private noteAwaited({ state, message }: ProbeAnswer, askedAt: Milliseconds): void {
    const { claim, within = 0, lastChangeAt } = this;
    if (askedAt < lastChangeAt) return;
    const [isDue, time] = [askedAt >= lastChangeAt + within, `within ${formatDuration(within)} after the last change`];
    if (state === 'failing' && isDue) this.lateness ??= `did not come true ${time}: ${message}`;
    if (state !== 'ok') return;
    if (isDue && this.answers.at(-1)?.state === 'unknown') this.lateDoubt = `"${claim}" was not known to hold ${time}`;
    this.isAwaited = false;
    this.longestUnconfirmed = undefined;
  }

  private noteGap(state: ProbeState, askedAt: Milliseconds, at: Milliseconds): void {
    const wasUnknown = this.answers.at(-1)?.state === 'unknown';
    if (wasUnknown || state === 'unknown' || (state === 'ok' && at - askedAt > Math.max(latencyMax, this.interval))) {
      this.unanswered += at - (wasUnknown ? this.lastAnsweredAt : askedAt);
      this.unconfirmedSince ??= this.failure?.since ?? askedAt;
    }
    if (this.unconfirmedSince !== undefined)
      this.longestUnconfirmed = Math.max(this.longestUnconfirmed ?? 0, at - this.unconfirmedSince);
    if (state === 'ok') this.unconfirmedSince = undefined;
    this.lastAnsweredAt = at;
  }

  private objection(missed: string | undefined): string | undefined {
    const { violation, longest, tolerance } = this;
    if (violation !== undefined) return violation;
    const { state, message = 'no answer' } = this.answers.at(-1) ?? {};
    if (this.lateness !== undefined) return this.lateness;
    if (missed !== undefined && state !== 'ok') return `${missed}: ${message}`;
    if (longest === undefined || (longest.length <= tolerance && tolerance > 0)) return undefined;
    return `failed for ${formatDuration(longest.length)}, with ${formatDuration(tolerance)} tolerated: ${longest.message}`;
  }
}
