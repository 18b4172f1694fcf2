import type { Milliseconds } from '@orrery/runtime';
import type { StoreState } from '../store-state.ts';

/** See `KvStore.revisionOlderThan`. */
export function revisionOlderThan({ versions, compactRevision, revision }: StoreState, age: Milliseconds): number {
  let [newestTime, found] = [0, 0];
  versions.visitMade(compactRevision + 1, revision, (row) => {
    newestTime = versions.time(row);
    return true;
  });
  versions.visitMade(compactRevision + 1, revision, (row) => {
    const time = versions.time(row);
    // A backup has no times, so its versions are as old as the first change after them.
    if (time === 0) return true;
    // In both directions: a clock that was set back must not keep history until it has caught up.
    if (Math.abs(newestTime - time) <= age) return false;
    found = versions.modRevision(row);
    return true;
  });
  return found;
}
