import type { Milliseconds, Routine, Timer, Timers } from '@orrery/runtime';

/** A run counts as stuck when it has neither ended nor written for so long: longer than a request with all its attempts takes. */
export const stuckAfter: Milliseconds = 120_000;
const lookInterval: Milliseconds = 30_000;
const routine: Routine = { period: lookInterval };

interface Watched {
  readonly progress: { readonly writeCount: number };
  /** At the last look; -1 before the first. */
  writeCount: number;
  silentFor: Milliseconds;
}

/** Notices runs that never return. One timer serves all runs of a controller, and none is set while it rests. */
export class StuckRuns {
  /** The keys whose runs have been reported and have not ended. */
  readonly keys = new Set<string>();
  private readonly runs = new Map<string, Watched>();
  private timer: Timer | undefined;

  constructor(
    private readonly timers: Timers,
    private readonly report: (key: string) => void,
  ) {}

  begin(key: string, progress: Watched['progress']): void {
    this.runs.set(key, { progress, writeCount: -1, silentFor: 0 });
    this.timer ??= this.timers.after(lookInterval, () => this.look(), routine);
  }

  end(key: string): void {
    this.runs.delete(key);
    this.keys.delete(key);
  }

  stop(): void {
    this.timer?.cancel();
  }

  private look(): void {
    for (const [key, run] of this.runs) {
      run.silentFor = run.progress.writeCount === run.writeCount ? run.silentFor + lookInterval : 0;
      run.writeCount = run.progress.writeCount;
      if (run.silentFor < stuckAfter) continue;
      this.runs.delete(key);
      this.keys.add(key);
      this.report(key);
    }
    const isFlowing = [...this.runs.values()].every(({ silentFor }) => silentFor === 0);
    this.timer =
      this.runs.size === 0
        ? undefined
        : this.timers.after(lookInterval, () => this.look(), isFlowing ? routine : undefined);
  }
}
