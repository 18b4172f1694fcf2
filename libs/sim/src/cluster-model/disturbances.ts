import type { Clock, Milliseconds } from '@orrery/runtime';

/** How far a controller may be behind without a fault. */
const calmLagMs = 1_000;
/** After a fault: a Lease has to expire, requests have to time out, and informers have to catch up. */
const recoveryMs = 30_000;

/** What the plan has done that limits Kubernetes' guarantees. Checks derive their exemptions from it. */
export class Disturbances {
  /** Uids of pods that a user has deleted without waiting for their kubelet. */
  readonly forceDeleted = new Set<string>();
  faults = 0;
  private since = 0;
  private lastFaultEnd = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Clock) {}

  get now(): Milliseconds {
    return this.clock.monotonic();
  }

  get hasActiveFault(): boolean {
    return this.now <= this.lastFaultEnd;
  }

  /** A fault is active, or the cluster may still be recovering from one. */
  get isDisturbed(): boolean {
    return this.now <= this.lastFaultEnd + recoveryMs;
  }

  addFault(duration: Milliseconds): void {
    this.faults += 1;
    if (!this.isDisturbed) this.since = this.now;
    this.lastFaultEnd = Math.max(this.lastFaultEnd, this.now + duration);
  }

  /** Whether a correct component may not have seen yet what happened at that time. */
  isRecent(at: Milliseconds): boolean {
    return at >= (this.isDisturbed ? this.since : this.now) - calmLagMs;
  }
}
