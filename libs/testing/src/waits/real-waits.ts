import { ConditionNotMetError, type Milliseconds, SystemTimers } from '@orrery/runtime';

/** Calls `check` whenever the condition may have changed, until `signal` aborts. */
export type Trigger = (check: () => void, signal: AbortSignal) => void;

/** Waits of a cluster in real time. */
export class RealWaits {
  private readonly timers = new SystemTimers();
  private readonly pending = new Set<AbortController>();

  /**
   * Rejects with `ConditionNotMetError` after `timeout`. A condition that throws counts as not met, except at its first call: which states it sees in
   * between is a matter of chance.
   */
  async until(condition: () => boolean, timeout: Milliseconds, trigger: Trigger): Promise<void> {
    if (condition()) return;
    const end = new AbortController();
    this.pending.add(end);
    try {
      await new Promise<void>((resolve, reject) => {
        let thrown = '';
        const expire = () =>
          reject(new ConditionNotMetError(`condition not met within ${timeout} ms of real time${thrown}`));
        const timer = Number.isFinite(timeout) ? this.timers.after(timeout, expire) : undefined;
        end.signal.addEventListener('abort', () => timer?.cancel());
        trigger(() => {
          try {
            thrown = '';
            if (condition()) resolve();
          } catch (error) {
            thrown = ` (it throws ${String(error)})`;
          }
        }, end.signal);
      });
    } finally {
      end.abort();
      this.pending.delete(end);
    }
  }

  /** Leaves pending waits unsettled, and no timer of theirs: nobody may be left to handle a rejection. */
  stop(): void {
    for (const end of this.pending) end.abort();
    this.pending.clear();
  }
}
