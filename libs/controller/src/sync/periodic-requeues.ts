import type { Milliseconds } from '@orrery/runtime';

/** A `sync` that has returned `requeueAfter`. */
export interface RequeuedRun {
  readonly delay: Milliseconds;
  readonly now: Milliseconds;
  /** The uids of the objects that it has applied. */
  readonly applied: ReadonlySet<string>;
  /** What it has set the condition `Ready` to. */
  readonly isReady: boolean | undefined;
}

/** A shorter delay is taken for a poll. */
const periodMin: Milliseconds = 60_000;
/** Between the deadlines of two runs that count down to the same time. */
const deadlineSlack: Milliseconds = 2_000;

/**
 * Tells a `sync` that is done and only looks again later from one that returns early to wait, whose later children must stay. Without a `Ready` condition,
 * a run is done with a child if it ends as the run did that last applied it. A restart forgets that, and so spares the child.
 */
export class PeriodicRequeues {
  /** By the owner's key, and then by the uid of each child that a periodic run has last applied. */
  private readonly owners = new Map<string, Map<string, { delay: Milliseconds; deadline: Milliseconds }>>();

  /** Returns which of the children that the run has not applied may be pruned. */
  note(owner: string, { delay, now, applied, isReady }: RequeuedRun): (uid: string) => boolean {
    const children = this.owners.getOrInsertComputed(owner, () => new Map());
    const isPeriodic = isReady ?? (delay >= periodMin && applied.size > 0);
    for (const uid of applied) {
      if (isPeriodic) children.set(uid, { delay, deadline: now + delay });
      else children.delete(uid);
    }
    return (uid) => {
      const last = children.get(uid);
      const endsAlike = last && (last.delay === delay || Math.abs(last.deadline - now - delay) <= deadlineSlack);
      return isReady ?? (isPeriodic && endsAlike === true);
    };
  }

  /** After a run that has not requeued, and when the owner is gone. */
  forget(owner: string): void {
    this.owners.delete(owner);
  }

  /** So that the record does not grow with children that come and go. */
  forgetChildren(owner: string, uids: readonly string[]): void {
    for (const uid of uids) this.owners.get(owner)?.delete(uid);
  }
}
