import type { Lease } from '@orrery/api';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { CacheFollower } from '../aggregation/cache-follower.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { CacheEvent } from '../cache/resource-cache.ts';

const prefix = '/registry/coordination.k8s.io/leases/kube-system/';

/** When this server saw some Leases of `kube-system` renewed. Hosts' clocks differ, so their `renewTime` does not say how old they are. */
export class LeaseRenewals {
  /** By key, on the monotonic clock. */
  private readonly seenAt = new Map<string, Milliseconds>();

  constructor(
    private readonly cache: ObjectCache,
    private readonly clock: Clock,
    private readonly names: readonly string[],
  ) {}

  /** Lasts as long as the cache. A Lease counts as renewed now, and when the cache starts over. */
  start(): this {
    const reset = (): void => {
      for (const name of this.names) this.seenAt.set(prefix + name, this.clock.monotonic());
    };
    const concerns = (event: CacheEvent): boolean => {
      this.note(event);
      return false;
    };
    reset();
    new CacheFollower(this.cache, [{ group: 'coordination.k8s.io', resource: 'leases', concerns }], reset).start();
    return this;
  }

  ageOf({ metadata }: Lease): Milliseconds {
    return this.clock.monotonic() - (this.seenAt.get(prefix + metadata.name) ?? 0);
  }

  private note({ current }: CacheEvent): void {
    // As in leader election, any change is a sign of life.
    if (this.seenAt.has(current.key)) this.seenAt.set(current.key, this.clock.monotonic());
  }
}
