import { type Host, WorkLoop, type WorkLoopOptions } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { CacheEvent, CacheListener, ResourceCache } from '../cache/resource-cache.ts';

/** Which changes of a resource matter. */
export interface FollowedResource {
  readonly group: string;
  readonly resource: string;
  /** Default: all changes. */
  concerns?(event: CacheEvent): boolean;
}

/** Calls `wake` when something has changed that matters, and when it cannot tell. */
export class CacheFollower {
  private readonly listeners: { readonly resource: ResourceCache; readonly listener: CacheListener }[] = [];

  constructor(
    private readonly cache: ObjectCache,
    private readonly resources: readonly FollowedResource[],
    private readonly wake: () => void,
  ) {}

  start(): void {
    for (const { group, resource, concerns } of this.resources) {
      const followed = this.cache.resource(group, resource);
      const listener: CacheListener = {
        onEvent: (event) => {
          if (concerns?.(event) ?? true) this.wake();
        },
        onReset: () => this.wake(),
      };
      this.listeners.push({ resource: followed, listener });
      followed.listen(listener);
    }
  }

  stop(): void {
    for (const { resource, listener } of this.listeners.splice(0)) resource.unlisten(listener);
  }
}

/** A loop that also runs after each change that matters. */
export class FollowingLoop extends WorkLoop {
  private readonly follower: CacheFollower;

  constructor(
    work: () => Promise<boolean>,
    options: WorkLoopOptions,
    resources: readonly FollowedResource[],
    cache: ObjectCache,
    { timers, logger }: Pick<Host, 'timers' | 'logger'>,
  ) {
    super(work, options, timers, logger);
    this.follower = new CacheFollower(cache, resources, () => this.wake());
  }

  override start(): void {
    this.follower.start();
    super.start();
  }

  override stop(): Promise<void> {
    this.follower.stop();
    return super.stop();
  }
}
