import type { Clock, Milliseconds } from '@orrery/runtime';

/** Longer than every age that is asked for. */
const keptFor: Milliseconds = 60_000;

/** The cluster's recent revisions. Whatever has not reached an old one is lagging, however busy or idle the cluster is. */
export class RevisionHistory {
  /** Oldest first. */
  private readonly seen: { readonly revision: number; readonly at: Milliseconds }[] = [];

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  get latest(): number {
    return this.seen.at(-1)?.revision ?? 0;
  }

  record(revision: number): void {
    const at = this.clock.monotonic();
    if (revision > this.latest) this.seen.push({ revision, at });
    while ((this.seen[1]?.at ?? at) < at - keptFor) this.seen.shift();
  }

  /** The newest revision that was already known `age` ago; 0 where none was. */
  before(age: Milliseconds): number {
    const then = this.clock.monotonic() - age;
    return this.seen.findLast(({ at }) => at <= then)?.revision ?? 0;
  }
}
