import { type ApiObject, deepEqual } from '@orrery/api/objects';

/** Runs in a row, each caused by the one before, that make a circle. */
export const circleRuns = 50;
/** A run that meets more changes works through a batch, as a large ReplicaSet does, and is no part of a circle. */
const changesMax = 20;

export interface Change {
  readonly previous: ApiObject | undefined;
  readonly current: ApiObject | undefined;
}

interface Streak {
  runs: number;
  /** What has led to the key since its last run ended; one more than `changesMax` at most. */
  changes: Change[];
}

/** Notices keys whose runs cause each other without an end. */
export class WriteCircles {
  /** Of keys that run, or whose last run has caused the next. */
  private readonly streaks = new Map<string, Streak>();

  /**
   * Any change of others excuses a reconciler that works step by step. A `declarative` one that changes more than a status is not excused by others who
   * only answer with a status.
   */
  constructor(
    private readonly declarative: boolean,
    private readonly report: (key: string, written: ApiObject) => void,
  ) {}

  begin(key: string): void {
    if (!this.streaks.has(key)) this.streaks.set(key, { runs: 0, changes: [] });
  }

  changed(key: string, change: Change): void {
    const changes = this.streaks.get(key)?.changes;
    if (changes !== undefined && changes.length <= changesMax) changes.push(change);
  }

  /** Work has come from a source that is no informer. */
  excuse(key: string): void {
    this.streaks.delete(key);
  }

  /** Ends a run whose writes the caches have seen, and tells whether the key is in a circle. */
  end(key: string, run: { caused(change: Change): boolean }): boolean {
    const streak = this.streaks.get(key);
    if (streak === undefined) return false;
    const causes = this.ownCauses(streak.changes.splice(0), (change) => run.caused(change));
    if (causes.length === 0) {
      this.streaks.delete(key);
      return false;
    }
    const written = causes[0]?.current;
    // Deleting one object after the other comes to an end, so only the runs between deletions count.
    if (written !== undefined && !causes.some(isDeletion) && ++streak.runs === circleRuns) this.report(key, written);
    return streak.runs >= circleRuns;
  }

  private ownCauses(changes: readonly Change[], isOwn: (change: Change) => boolean): readonly Change[] {
    if (changes.length > changesMax) return [];
    if (changes.every(isOwn)) return changes;
    if (!this.declarative || changes.some((change) => !isOwn(change) && goesBeyondStatus(change))) return [];
    return changes.filter((change) => isOwn(change) && (goesBeyondStatus(change) || raisesGeneration(change)));
  }
}

function isDeletion({ current }: Change): boolean {
  return current === undefined;
}

function goesBeyondStatus({ previous, current }: Change): boolean {
  if (previous === undefined || current === undefined || !('spec' in previous && 'spec' in current)) return true;
  return !deepEqual(previous.spec, current.spec);
}

/** A Deployment's annotations do that too, and so make its controller answer. */
function raisesGeneration({ previous, current }: Change): boolean {
  return previous?.metadata.generation !== current?.metadata.generation;
}
