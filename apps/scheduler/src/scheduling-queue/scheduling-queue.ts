import type { Pod } from '@orrery/api/objects';
import { currentTrigger } from '@orrery/client';
import { backoffDelay, type Clock, type Milliseconds, type Timer, type Timers } from '@orrery/runtime';
import { KeyedHeap } from './keyed-heap.ts';
import { changeLabel, type QueueEvent } from './queue-event.ts';
import { type ClusterChange, noRules, type QueueRules } from './requeue-rules.ts';
import { UnschedulablePods } from './unschedulable-pods.ts';
import type { QueuedPod, QueueSizes, TakenPod, WaitingPod } from './waiting-pod.ts';

export type { QueuedPod, TakenPod } from './waiting-pod.ts';

const defaultBackOffMin: Milliseconds = 1_000;
const defaultBackOffMax: Milliseconds = 10_000;
/** A pod that no event has helped for this long is tried anyway. */
const unschedulableMax: Milliseconds = 300_000;
/** Changes that are remembered while a pod is being tried. After more of them, one is taken to have helped. */
const changesMax = 1_000;

interface Flight {
  /** The newest state of the pod. */
  pod: Pod;
  readonly changes: ClusterChange[];
  /** Something has happened that helps all pods, or too much to remember. */
  moved: boolean;
}

const nobody: ReadonlySet<string> = new Set();

export interface QueueOptions {
  readonly rules?: QueueRules;
  readonly backOffMin?: Milliseconds;
  readonly backOffMax?: Milliseconds;
  /** Counts pods that come into one of the places, and why. */
  readonly onEnter?: (place: keyof QueueSizes, event: QueueEvent) => void;
}

/**
 * Pods without a node: ready to be tried, backing off, or waiting for a change that may help them. A pod is in one place at a time; the newest state of
 * a pod replaces the one that is queued. Higher priority first, then by time. Where no pod is ready, one that backs off is tried early, once each time and never after an error.
 */
export class SchedulingQueue {
  private readonly active = new KeyedHeap<QueuedPod>(goesFirst);
  private readonly backingOff = new KeyedHeap<WaitingPod>(returnsFirst);
  /** Pods that wait for the end of their back-off: after an error of the cluster, which trying again at once would only make worse, or an early attempt. */
  private readonly recovering = new KeyedHeap<WaitingPod>(returnsFirst);
  private readonly unschedulable = new UnschedulablePods();
  private readonly inFlight = new Map<string, Flight>();
  /** Pods that have a node but are not bound yet. Whatever goes wrong now, no change can help. */
  private readonly landing = new Map<string, Pod>();
  private readonly rules: QueueRules;
  private readonly backOffMin: Milliseconds;
  private readonly backOffMax: Milliseconds;
  private readonly onEnter: NonNullable<QueueOptions['onEnter']>;
  private wakeUp: { readonly at: Milliseconds; readonly timer: Timer } | undefined;

  /** `onReady` is called when a pod can be taken. */
  constructor(
    private readonly clock: Clock,
    private readonly timers: Timers,
    private readonly onReady: () => void,
    options: QueueOptions = {},
  ) {
    const { rules = noRules, backOffMin = defaultBackOffMin, backOffMax = defaultBackOffMax } = options;
    this.onEnter = options.onEnter ?? (() => undefined);
    this.rules = rules;
    this.backOffMin = backOffMin;
    this.backOffMax = backOffMax;
  }

  get size(): number {
    return this.active.size + this.backingOff.size + this.recovering.size + this.unschedulable.size;
  }

  get sizes(): QueueSizes {
    const { active, backingOff, recovering, unschedulable } = this;
    const gated = unschedulable.gatedCount;
    const backoff = backingOff.size + recovering.size;
    return { active: active.size, backoff, unschedulable: unschedulable.size - gated, gated };
  }

  /** See `UnschedulablePods`. */
  reasons(): ReturnType<UnschedulablePods['reasons']> {
    return this.unschedulable.reasons();
  }

  /** A pod without a node was seen: new, or in a new state. A change of the pod itself is also told by `clusterChanged`. */
  add(pod: Pod): void {
    const { uid } = pod.metadata;
    const flight = this.inFlight.get(uid);
    if (flight) flight.pod = pod;
    if (this.landing.has(uid)) this.landing.set(uid, pod);
    if (flight || this.landing.has(uid)) return;
    for (const place of [this.active, this.backingOff, this.recovering, this.unschedulable]) {
      const known = place.get(uid);
      if (known === undefined) continue;
      (place as { set(key: string, item: QueuedPod): void }).set(uid, { ...known, pod });
      return;
    }
    const waiting = { pod, since: this.clock.now(), attempts: 0, rejectedBy: nobody, wasEarly: false, retryAt: 0 };
    this.activate(waiting, 'UnschedulablePodAdd');
    this.announce();
  }

  /** The pod is gone or has a node. */
  remove(uid: string): void {
    const { active, backingOff, recovering, unschedulable, inFlight, landing } = this;
    for (const place of [active, backingOff, recovering, unschedulable, inFlight, landing]) place.delete(uid);
  }

  /** Takes the next pod to try; give it back with `done` or `failed`. */
  take(): TakenPod | undefined {
    const ready = this.active.shift();
    const next = ready ?? this.backingOff.shift();
    if (!next) return undefined;
    if (ready === undefined) this.onEnter('active', 'PopFromBackoffQ');
    const { pod, since, attempts, rejectedBy, enteredAt, helpedBy } = next;
    this.inFlight.set(pod.metadata.uid, { pod, changes: [], moved: false });
    const takenAt = this.clock.monotonic();
    return {
      pod,
      since,
      attempts: attempts + 1,
      rejectedBy,
      wasEarly: ready === undefined,
      enteredAt,
      takenAt,
      helpedBy,
    };
  }

  /** A node was found for the pod; it is still to be bound. */
  found(uid: string): void {
    const flight = this.inFlight.get(uid);
    if (!flight) return;
    this.inFlight.delete(uid);
    this.landing.set(uid, flight.pod);
  }

  /** The pod has its node. */
  done(uid: string): void {
    this.inFlight.delete(uid);
    this.landing.delete(uid);
  }

  /**
   * No node took the pod, because of these plugins: it waits for a change that may help it, and its back-off; for this only where the change has happened
   * while it was being tried. Without plugins it was an error, and the back-off is all.
   */
  failed(tried: QueuedPod, rejectedBy: ReadonlySet<string> = nobody): void {
    const { attempts, wasEarly, enteredAt } = tried;
    const { uid } = tried.pod.metadata;
    const flight = this.inFlight.get(uid);
    const pod = flight?.pod ?? this.landing.get(uid);
    if (!pod) return;
    this.done(uid);
    const { changes, moved } = flight ?? { changes: [], moved: false };
    const since = this.clock.now();
    const delay = backoffDelay({ initialMs: this.backOffMin, maxMs: this.backOffMax }, attempts - 1);
    const waiting = { pod, since, attempts, rejectedBy, wasEarly, enteredAt, retryAt: since + delay };
    const event = 'ScheduleAttemptFailure';
    if (rejectedBy.size === 0) this.recover(waiting, event);
    else if (moved || changes.some((change) => this.mayHelp(change, pod, rejectedBy))) this.backOff(waiting, event);
    else this.setAside(waiting, event);
    this.schedule();
    this.announce();
  }

  /** Pods that may fit now and did not before are tried again. Without a change: all. */
  clusterChanged(change?: ClusterChange): void {
    if (this.unschedulable.size + this.inFlight.size === 0) return;
    for (const flight of this.inFlight.values()) {
      if (change === undefined || flight.changes.length >= changesMax) flight.moved = true;
      else flight.changes.push(change);
    }
    const helped =
      change === undefined ? this.unschedulable.values() : this.unschedulable.helped(this.rules.afterChange(change));
    if (helped.length === 0) return;
    const event = changeLabel(change);
    for (const waiting of helped) {
      this.unschedulable.delete(waiting.pod.metadata.uid);
      this.backOff({ ...waiting, helpedBy: currentTrigger() }, event);
    }
    this.schedule();
    this.announce();
  }

  /** Ends the timers; nothing is handed out by itself any more. */
  stop(): void {
    this.wakeUp?.timer.cancel();
    this.wakeUp = undefined;
  }

  private mayHelp(change: ClusterChange, pod: Pod, rejectedBy: ReadonlySet<string>): boolean {
    const after = this.rules.afterChange(change);
    return [...rejectedBy].some((plugin) => after(plugin)?.(pod));
  }

  private announce(): void {
    if (this.active.size + this.backingOff.size > 0) this.onReady();
  }

  private schedule(): void {
    const oldest = this.unschedulable.peek();
    const next = Math.min(
      this.backingOff.peek()?.retryAt ?? Number.POSITIVE_INFINITY,
      this.recovering.peek()?.retryAt ?? Number.POSITIVE_INFINITY,
      oldest === undefined ? Number.POSITIVE_INFINITY : oldest.since + unschedulableMax,
    );
    if (next === this.wakeUp?.at) return;
    this.stop();
    if (next === Number.POSITIVE_INFINITY) return;
    const timer = this.timers.after(Math.max(0, next - this.clock.now()), () => {
      this.wakeUp = undefined;
      this.release();
    });
    this.wakeUp = { at: next, timer };
  }

  private release(): void {
    const now = this.clock.now();
    for (const place of [this.backingOff, this.recovering]) {
      for (let top = place.peek(); top !== undefined && top.retryAt <= now; top = place.peek()) {
        place.shift();
        this.activate(top, 'BackoffComplete');
      }
    }
    for (
      let waiting = this.unschedulable.peek();
      waiting !== undefined && waiting.since + unschedulableMax <= now;
      waiting = this.unschedulable.peek()
    ) {
      this.unschedulable.delete(waiting.pod.metadata.uid);
      this.activate({ ...waiting, since: now }, 'UnschedulableTimeout');
    }
    this.schedule();
    this.announce();
  }

  private backOff(waiting: WaitingPod, event: QueueEvent): void {
    if (waiting.retryAt <= this.clock.now()) this.activate(waiting, event);
    else if (this.isGated(waiting, event)) return;
    else if (waiting.wasEarly) this.recover(waiting, event);
    else {
      this.backingOff.set(waiting.pod.metadata.uid, waiting);
      this.onEnter('backoff', event);
    }
  }

  private recover(waiting: WaitingPod, event: QueueEvent): void {
    this.recovering.set(waiting.pod.metadata.uid, waiting);
    this.onEnter('backoff', event);
  }

  private activate(waiting: WaitingPod, event: QueueEvent): void {
    if (this.isGated(waiting, event)) return;
    const { enteredAt = this.clock.monotonic() } = waiting;
    this.active.set(waiting.pod.metadata.uid, waiting.enteredAt === undefined ? { ...waiting, enteredAt } : waiting);
    this.onEnter('active', event);
  }

  private setAside(waiting: WaitingPod, event: QueueEvent): void {
    this.unschedulable.set(waiting.pod.metadata.uid, waiting);
    this.onEnter('unschedulable', event);
  }

  /** A gated pod waits for what opens its gate. */
  private isGated(waiting: WaitingPod, event: QueueEvent): boolean {
    const gate = this.rules.gate(waiting.pod);
    if (gate === undefined) return false;
    const rejectedBy = waiting.rejectedBy.has(gate) ? waiting.rejectedBy : new Set([...waiting.rejectedBy, gate]);
    this.setAside({ ...waiting, rejectedBy, isGated: true }, event);
    return true;
  }
}

function goesFirst(a: QueuedPod, b: QueuedPod): boolean {
  const [one, other] = [a.pod.spec.priority ?? 0, b.pod.spec.priority ?? 0];
  return one === other ? a.since < b.since : one > other;
}

function returnsFirst(a: WaitingPod, b: WaitingPod): boolean {
  return a.retryAt === b.retryAt ? goesFirst(a, b) : a.retryAt < b.retryAt;
}
