import type { Clock, Milliseconds, Timer, Timers } from '@orrery/runtime';
import { GroupMembers, type Member } from './group-members.ts';
import { everyMember, memberSubject } from './member-subjects.ts';
import { RECONNECTS_HEADER, SEQUENCE_HEADER, UNWELL_HEADER } from './reply-headers.ts';
import type { WireMessage } from './wire.ts';

/** A request without a response for so long causes roll calls. */
const overdueAfter: Milliseconds = 1_000;
const checkInterval: Milliseconds = 250;
const rollCallInterval: Milliseconds = 1_500;
/** Between roll calls where only one member is known. */
const discoveryInterval: Milliseconds = 60_000;
/** Fewer requests stay with the members that they keep fresh, so that an idle requester calls no roll. */
const requestsPerRollCallMin = 8;
/** After the first response to a roll call, so that a burst of requests is shared. */
const stragglerTime: Milliseconds = 10;
/** A member that has been silent for so long, while others respond promptly, is given up on. */
const silenceMax: Milliseconds = 4_000;
/** A request without a sign of life for so long is lost if a connection on its way was. A responder that is at work sends one every two seconds. */
const lostAfter: Milliseconds = 2_250;
/** An overdue request may be with a frozen member that this requester has never seen, so the queue group is avoided for so long. */
const waryFor: Milliseconds = 300_000;
/** Responses to older roll calls are ignored. */
const openRollCallsMax = 32;

/** One request, until its response begins. */
export interface GroupCall {
  readonly subject: string;
  /** Its own timeout, if the caller has set one. */
  readonly timeoutMs?: Milliseconds | undefined;
  transmit(subject: string): void;
  /** Ends the wait with an unknown outcome. Left out: the request waits for its own timeout. */
  readonly giveUp?: ((waitedMs: Milliseconds) => void) | undefined;
}

export interface GroupRouteParts {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Pick<Timers, 'after'>;
  /** Sends a roll call, and passes on each response until the returned function is called; `undefined` if the broker refuses the subject. */
  callRoll(subject: string, listener: (response: WireMessage | undefined) => void): () => void;
}

interface Pending {
  since: Milliseconds;
  /** Of the last sign that a member works on it. */
  aliveAt?: Milliseconds;
  /** `undefined`: not sent yet. */
  holder: Member | 'queue' | undefined;
}

/**
 * Sends each request for a queue group to a member that has just responded: NATS gives a frozen member its share for as long as it is connected. With one
 * known member, or none that takes roll calls, requests go to the queue group. A request is sent again only if the broker says that nobody got it.
 */
export class GroupRoute {
  private readonly members = new GroupMembers();
  private readonly pending = new Map<GroupCall, Pending>();
  private readonly openRollCalls: (() => void)[] = [];
  private rollCalledAt = Number.NEGATIVE_INFINITY;
  private requestsSinceRollCall = 0;
  private waryUntil = Number.NEGATIVE_INFINITY;
  /** Until then, a member that has left is expected back. */
  private unsettledUntil = Number.NEGATIVE_INFINITY;
  private reconnectedAt = Number.NEGATIVE_INFINITY;
  private isRefused = false;
  private check: Timer | undefined;
  private stragglers: Timer | undefined;

  constructor(private readonly parts: GroupRouteParts) {}

  send(call: GroupCall): void {
    const now = this.parts.clock.monotonic();
    const isFirst = this.rollCalledAt === Number.NEGATIVE_INFINITY;
    const isDirect = this.isDirect(now);
    const member = isDirect ? this.members.next(now) : undefined;
    const isAwaitingFirst = this.members.size === 0 && this.held().length > 0;
    const holder = member ?? (isDirect || isFirst || isAwaitingFirst ? undefined : 'queue');
    this.requestsSinceRollCall += 1;
    if (holder === undefined ? now - this.rollCalledAt > checkInterval : this.isRollCallDue(now))
      this.callRoll(call.subject, now);
    const state: Pending = { since: now, holder: undefined };
    this.pending.set(call, state);
    if (holder) this.transmit(call, state, holder, now);
    this.check ??= this.parts.timers.after(overdueAfter, () => this.checkPending());
  }

  /** For each message of the call's response. True: it is not for the caller, since the request goes to another member. */
  takes(call: GroupCall, message: WireMessage): boolean {
    const state = this.pending.get(call);
    if (!state) return false;
    // A sign of life says nothing of the member's progress.
    if (message.headers[SEQUENCE_HEADER] === '0') {
      state.aliveAt = this.parts.clock.monotonic();
      return false;
    }
    const { holder, since } = state;
    this.remove(call);
    if (typeof holder !== 'object') return false;
    if (!message.isNoResponders) {
      this.members.responded(holder, since, this.parts.clock.monotonic());
      return false;
    }
    this.forget(holder);
    this.send(call);
    return true;
  }

  /** The caller waits no longer. A short timeout ends a request before it is seen to be overdue, and says the same. */
  end(call: GroupCall): void {
    const state = this.pending.get(call);
    const { timeoutMs = Number.POSITIVE_INFINITY } = call;
    this.remove(call);
    if (state === undefined || timeoutMs > overdueAfter + checkInterval) return;
    const now = this.parts.clock.monotonic();
    // Otherwise it was cancelled.
    if (now - state.since < timeoutMs / 2) return;
    if (state.holder === 'queue') this.waryUntil = now + waryFor;
    if (now - this.rollCalledAt >= rollCallInterval) this.callRoll(call.subject, now);
  }

  /** The requester's own connection was lost, and is back. */
  noteReconnect(): void {
    this.reconnectedAt = this.parts.clock.monotonic();
  }

  private remove(call: GroupCall): void {
    if (!this.pending.delete(call) || this.pending.size > 0) return;
    this.check?.cancel();
    this.check = undefined;
  }

  private isDirect(now: Milliseconds): boolean {
    return this.members.size > (now < this.waryUntil ? 0 : 1);
  }

  private isRollCallDue(now: Milliseconds): boolean {
    const { members } = this;
    const elapsed = now - this.rollCalledAt;
    if (elapsed < rollCallInterval) return false;
    if (elapsed >= discoveryInterval || members.size === 0 || now < this.unsettledUntil) return true;
    return this.isDirect(now) && (this.requestsSinceRollCall >= requestsPerRollCallMin || members.hasDoubts(now));
  }

  private callRoll(subject: string, now: Milliseconds): void {
    if (this.isRefused) return;
    const { members, parts, openRollCalls } = this;
    // The broker says who has left only of a message to that member alone.
    const silent = members.all.filter(({ awaitedSince }) => awaitedSince !== undefined);
    for (const member of silent) {
      const listener = (response?: WireMessage) => response?.isNoResponders && this.forget(member);
      openRollCalls.push(parts.callRoll(memberSubject(subject, member.id), listener));
    }
    this.rollCalledAt = now;
    this.requestsSinceRollCall = 0;
    members.rollCalled(now);
    openRollCalls.push(parts.callRoll(memberSubject(subject, everyMember), (response) => this.hear(response, now)));
    for (const close of openRollCalls.splice(0, openRollCalls.length - openRollCallsMax)) close();
  }

  private hear(response: WireMessage | undefined, sentAt: Milliseconds): void {
    const { members, parts } = this;
    if (response === undefined || response.isNoResponders) {
      this.isRefused ||= response === undefined;
      for (const member of members.all) this.forget(member);
      this.release();
      return;
    }
    const id = Buffer.from(response.data).toString();
    if (!/^[\w-]+$/.test(id)) return;
    const now = parts.clock.monotonic();
    const { [UNWELL_HEADER]: unwell, [RECONNECTS_HEADER]: reconnects = 0 } = response.headers;
    members.present(id, { isWell: unwell === undefined, reconnects: Number(reconnects) }, sentAt, now);
    if (members.size > 1 && members.stale(now).length === 0) this.release();
    else if (this.held().length > 0) this.stragglers ??= parts.timers.after(stragglerTime, () => this.release());
  }

  private forget(member: Member): void {
    const now = this.parts.clock.monotonic();
    this.members.forget(member, now);
    this.unsettledUntil = now + discoveryInterval;
  }

  /** Sends the requests that wait for a roll call. */
  private release(): void {
    this.stragglers?.cancel();
    this.stragglers = undefined;
    const now = this.parts.clock.monotonic();
    for (const [call, state] of this.held()) this.transmit(call, state, this.members.next(now) ?? 'queue', now);
  }

  private held(): [GroupCall, Pending][] {
    return [...this.pending].filter(([, { holder }]) => holder === undefined);
  }

  private transmit(call: GroupCall, state: Pending, holder: Member | 'queue', now: Milliseconds): void {
    state.holder = holder;
    state.since = now;
    call.transmit(holder === 'queue' ? call.subject : memberSubject(call.subject, holder.id));
  }

  private checkPending(): void {
    const now = this.parts.clock.monotonic();
    this.check = this.parts.timers.after(checkInterval, () => this.checkPending());
    const overdue = [...this.pending].filter(([, { since }]) => now - since >= overdueAfter);
    if (overdue[0] && now - this.rollCalledAt >= rollCallInterval) this.callRoll(overdue[0][0].subject, now);
    if (overdue.some(([, { holder }]) => holder === undefined)) this.release();
    for (const [call, state] of overdue) {
      if (state.holder === 'queue') this.waryUntil = now + waryFor;
      if (this.isLost(state, now)) call.giveUp?.(Math.round(now - state.since));
    }
  }

  private isLost({ holder, since, aliveAt = since }: Pending, now: Milliseconds): boolean {
    if (holder === undefined) return false;
    const member = holder === 'queue' ? undefined : holder;
    const isDisrupted = this.reconnectedAt >= since || (member !== undefined && member.disruptedAt >= since);
    if (isDisrupted && now - aliveAt >= lostAfter) return true;
    return member !== undefined && member.passedOver > 1 && now - Math.max(since, member.heardAt) >= silenceMax;
  }
}
