import type { Lease } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { renewIntervalOf } from './lease-record.ts';

/** A fenced holder may be this late with a renewal. */
export const renewalGrace: Milliseconds = 1_400;
/** Between reads while a renewal is due. */
const pollInterval: Milliseconds = 200;
/** Each read comes this much sooner after a renewal than the last one did, until one is too early. So renewals are seen within `pollInterval`. */
const lead: Milliseconds = 50;
/** A read that ends later than this after it was due says that the API or this host is slow, which excuses the holder too. */
const promptWithin: Milliseconds = 500;

/** Decides from a standby's reads when a fenced holder has fallen silent. Times are those of the standby's monotonic clock. */
export class HolderWatch {
  private version: string | undefined;
  /** Since then, all reads were prompt and have shown `version`. */
  private silentSince: Milliseconds = 0;
  private dueAt: Milliseconds = Number.NEGATIVE_INFINITY;
  private hasJustRenewed = false;

  /** Takes the result of a read. True if the Lease may be taken early. */
  isSilent(lease: Lease, now: Milliseconds): boolean {
    const { resourceVersion } = lease.metadata;
    const isNew = resourceVersion !== this.version;
    if (isNew || now - this.dueAt > promptWithin) this.silentSince = now;
    this.hasJustRenewed = isNew && this.version !== undefined;
    this.version = resourceVersion;
    const interval = renewIntervalOf(lease);
    return interval !== undefined && now - this.silentSince >= interval + renewalGrace;
  }

  /** The delay until the next read; `undefined` if the holder keeps its whole Lease. */
  nextRead(lease: Lease, now: Milliseconds): Milliseconds | undefined {
    const interval = renewIntervalOf(lease);
    if (interval === undefined) return undefined;
    const untilSilent = Math.max(1, this.silentSince + interval + renewalGrace - now);
    const delay = Math.min(this.hasJustRenewed ? Math.max(interval - lead, pollInterval) : pollInterval, untilSilent);
    this.dueAt = now + delay;
    return delay;
  }

  /** After a failed request or a write of this candidate: the holder's silence counts from the next read. */
  reset(): void {
    this.version = undefined;
  }
}
