import type { Milliseconds } from '@orrery/runtime';

/** A member gets requests only if it has responded to something that was sent this recently. Above the period of Lease renewals, which so need no roll call. */
const freshFor: Milliseconds = 3_000;
/** A later response to a roll call counts as missed. */
const promptWithin: Milliseconds = 500;
/** After a miss, a member gets requests only where no other is better. */
const doubtedFor: Milliseconds = 3_000;

export interface Member {
  readonly id: string;
  /** When the newest message that it has responded to was sent. */
  confirmedAt: Milliseconds;
  heardAt: Milliseconds;
  missedAt: Milliseconds;
  /** When the oldest roll call was sent that it has not responded to. */
  awaitedSince: Milliseconds | undefined;
  /** Roll calls since `heardAt` to which another member has responded promptly. */
  passedOver: number;
  /** By its own account. */
  isWell: boolean;
  reconnects: number;
  /** When it was last found to have left the broker or connected again, which may have lost messages. */
  disruptedAt: Milliseconds;
}

/** What one requester knows of the members of a queue group. Times are those of its monotonic clock. */
export class GroupMembers {
  private readonly byId = new Map<string, Member>();
  private lastPromptRollCall: Milliseconds | undefined;
  private turn = 0;

  get all(): Member[] {
    return [...this.byId.values()];
  }

  get size(): number {
    return this.byId.size;
  }

  /** Those that have not responded lately. */
  stale(now: Milliseconds): Member[] {
    return this.all.filter(({ confirmedAt }) => now - confirmedAt > freshFor);
  }

  hasDoubts(now: Milliseconds): boolean {
    return this.all.some((member) => isDoubted(member, now));
  }

  /** The fresh members take turns; the doubted ones only if there is no other, as under overload. */
  next(now: Milliseconds): Member | undefined {
    const { all } = this;
    const fresh = all.filter(({ confirmedAt }) => all.length === 1 || now - confirmedAt <= freshFor);
    const trusted = fresh.filter((member) => !isDoubted(member, now));
    const chosen = trusted.length > 0 ? trusted : fresh;
    return chosen[this.turn++ % chosen.length];
  }

  rollCalled(now: Milliseconds): void {
    for (const member of this.byId.values()) member.awaitedSince ??= now;
  }

  /** A response to the roll call of `sentAt`. */
  present(
    id: string,
    { isWell, reconnects }: Pick<Member, 'isWell' | 'reconnects'>,
    sentAt: Milliseconds,
    now: Milliseconds,
  ): void {
    const never = Number.NEGATIVE_INFINITY;
    const times = { confirmedAt: never, heardAt: never, missedAt: never, disruptedAt: never, awaitedSince: sentAt };
    const member = this.byId.get(id) ?? { id, ...times, passedOver: 0, isWell, reconnects };
    this.byId.set(id, member);
    if (now - (member.awaitedSince ?? sentAt) > promptWithin) member.missedAt = now;
    member.awaitedSince = undefined;
    member.isWell = isWell;
    if (member.reconnects !== reconnects) member.disruptedAt = now;
    member.reconnects = reconnects;
    if (now - sentAt <= promptWithin && sentAt !== this.lastPromptRollCall) {
      this.lastPromptRollCall = sentAt;
      for (const other of this.byId.values()) if (other.awaitedSince !== undefined) other.passedOver += 1;
    }
    this.responded(member, sentAt, now);
  }

  responded(member: Member, sentAt: Milliseconds, now: Milliseconds): void {
    member.confirmedAt = Math.max(member.confirmedAt, sentAt);
    member.heardAt = now;
    member.passedOver = 0;
  }

  /** It has left the broker. */
  forget(member: Member, now: Milliseconds): void {
    member.disruptedAt = now;
    this.byId.delete(member.id);
  }
}

function isDoubted({ isWell, missedAt, awaitedSince }: Member, now: Milliseconds): boolean {
  return !isWell || now - missedAt < doubtedFor || now - (awaitedSince ?? now) > promptWithin;
}
