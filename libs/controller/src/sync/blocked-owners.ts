import { type ApiObject, keyOf, keyText, type ObjectKey } from '@orrery/api/objects';
import { controllerOf, type Informer } from '@orrery/client';
import type { Milliseconds, Timers } from '@orrery/runtime';

/** For an object outside the selection, whose deletion no watch reports. */
const recheckDelay: Milliseconds = 30_000;

/** Owners whose child's name is taken by an object that is not theirs. They run again when that goes or changes hands, not after their backoff. */
export class BlockedOwners {
  /** By owner: what ends its wait. */
  private readonly waits = new Map<string, () => void>();
  private readonly byBlocker = new Map<string, Set<ObjectKey>>();
  private readonly watched = new Set<Informer<ApiObject>>();

  constructor(
    private readonly enqueue: (key: ObjectKey) => void,
    private readonly timers: Timers,
    private readonly signal: AbortSignal,
  ) {
    signal.addEventListener('abort', () => {
      for (const end of this.waits.values()) end();
    });
  }

  add(owner: ObjectKey, informer: Informer<ApiObject>, blocker: ApiObject): void {
    if (this.signal.aborted) return;
    this.remove(owner);
    if (informer.lister.get(keyOf(blocker)) === undefined) {
      const timer = this.timers.after(recheckDelay, () => this.enqueue(owner));
      this.waits.set(keyText(owner), () => timer.cancel());
      return;
    }
    const { uid } = blocker.metadata;
    const owners = this.byBlocker.getOrInsertComputed(uid, () => new Set()).add(owner);
    this.waits.set(keyText(owner), () => {
      if (owners.delete(owner) && owners.size === 0) this.byBlocker.delete(uid);
    });
    if (!this.watched.has(informer)) this.watch(informer);
  }

  /** Call it before each run of the owner. */
  remove(owner: ObjectKey): void {
    if (this.waits.size === 0) return;
    this.waits.get(keyText(owner))?.();
    this.waits.delete(keyText(owner));
  }

  private watch(informer: Informer<ApiObject>): void {
    this.watched.add(informer);
    const subscription = informer.onChange(({ previous, current }) => {
      if (previous === undefined || (current && controllerOf(current)?.uid === controllerOf(previous)?.uid)) return;
      for (const owner of this.byBlocker.get(previous.metadata.uid) ?? []) this.enqueue(owner);
    });
    this.signal.addEventListener('abort', () => void subscription.stop());
  }
}
