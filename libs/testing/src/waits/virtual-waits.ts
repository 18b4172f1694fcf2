import { ConditionNotMetError, type Milliseconds, type VirtualTime } from '@orrery/runtime';

interface Wait {
  readonly condition: () => boolean;
  readonly timeout: Milliseconds;
  /** Set when the clock first moves for it: a move that was requested earlier does not count against it. */
  deadline?: Milliseconds;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Moves virtual time for all pending waits together. `VirtualTime` runs its moves one after another, so a wait inside of another one, such as
 * `cluster.apply` in a step of `testReconciler`, would never get its turn.
 */
export class VirtualWaits {
  private readonly pending = new Set<Wait>();
  private isMoving = false;

  constructor(private readonly time: VirtualTime) {}

  /** Rejects with `ConditionNotMetError` after `timeout`, and with whatever `condition` throws. */
  until(condition: () => boolean, timeout: Milliseconds): Promise<void> {
    return new Promise((resolve, reject) => {
      this.pending.add({ condition, timeout, resolve, reject });
      if (!this.isMoving) void this.move();
    });
  }

  private async move(): Promise<void> {
    this.isMoving = true;
    for (let next = this.earliest(); next !== undefined; next = this.earliest()) await this.moveFor(next);
    this.isMoving = false;
  }

  /** Until a wait ends, or a new one has an earlier deadline than `next`. */
  private async moveFor(next: Wait): Promise<void> {
    const ended: (() => void)[] = [];
    const hasNews = (): boolean => {
      ended.push(...this.takeEnded());
      return ended.length > 0 || this.earliest() !== next;
    };
    try {
      await this.time.runUntil(hasNews, { limit: this.timeLeft(next) });
    } catch (error) {
      this.pending.delete(next);
      const isTimeout = error instanceof ConditionNotMetError;
      next.reject(
        isTimeout ? new ConditionNotMetError(`condition not met within ${next.timeout} ms of virtual time`) : error,
      );
    }
    for (const settle of ended) settle();
  }

  private *takeEnded(): Generator<() => void> {
    for (const wait of this.pending) {
      wait.deadline ??= this.time.monotonic() + wait.timeout;
      const settle = outcomeOf(wait);
      if (settle === undefined) continue;
      this.pending.delete(wait);
      yield settle;
    }
  }

  private earliest(): Wait | undefined {
    let found: Wait | undefined;
    for (const wait of this.pending) if (!found || this.timeLeft(wait) < this.timeLeft(found)) found = wait;
    return found;
  }

  private timeLeft({ deadline, timeout }: Wait): Milliseconds {
    return deadline === undefined ? timeout : Math.max(0, deadline - this.time.monotonic());
  }
}

/** What settles the wait's promise; `undefined` while it goes on. */
function outcomeOf({ condition, resolve, reject }: Wait): (() => void) | undefined {
  try {
    return condition() ? resolve : undefined;
  } catch (error) {
    return () => reject(error);
  }
}
