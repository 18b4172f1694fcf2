import type { Host, Milliseconds, Routine, Timer } from '@orrery/runtime';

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
  /** The keys whose runs have been reported, and have neither ended nor written since. */
  readonly keys = new Set<string>();
  private readonly runs = new Map<string, Watched>();
  private timer: Timer | undefined;
  /** In real time, where the clock can be advanced. */
  private lookedAt: Milliseconds = 0;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'real'>,
    private readonly report: (key: string) => void,
  ) {}

  begin(key: string, progress: Watched['progress']): void {
    this.runs.set(key, { progress, writeCount: -1, silentFor: 0 });
    if (this.timer === undefined) this.lookLater(routine);
  }

  end(key: string): void {
    this.runs.delete(key);
    this.keys.delete(key);
  }

  stop(): void {
    this.timer?.cancel();
  }

  private lookLater(kind: Routine | undefined): void {
    this.lookedAt = this.host.real?.clock.monotonic() ?? 0;
    this.timer = this.host.timers.after(lookInterval, () => this.look(), kind);
  }

  private look(): void {
    const { real } = this.host;
    // A run gets no time for its work from an advance of the clock, and may have to wait for the end of a pause.
    const elapsed = real ? Math.min(lookInterval, real.clock.monotonic() - this.lookedAt) : lookInterval;
    for (const [key, run] of this.runs) {
      run.silentFor = run.progress.writeCount === run.writeCount ? run.silentFor + elapsed : 0;
      run.writeCount = run.progress.writeCount;
      if (run.silentFor < stuckAfter) this.keys.delete(key);
      else if (!this.keys.has(key)) {
        this.keys.add(key);
        this.report(key);
      }
    }
    const isDue = ({ silentFor }: Watched) => silentFor > 0 && silentFor < stuckAfter;
    this.timer = undefined;
    if (this.runs.size > 0)
      this.lookLater(real === undefined && [...this.runs.values()].some(isDue) ? undefined : routine);
  }
}
