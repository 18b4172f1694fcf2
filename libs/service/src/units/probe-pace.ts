import type { Host, Milliseconds } from '@orrery/runtime';

/** Between probes while something happens. */
export const alertInterval: Milliseconds = 1_000;
const quietInterval: Milliseconds = 5_000;
/** What an event brings about, such as a lost lease, may take this long to show. */
const alertFor: Milliseconds = 20_000;

/** How often a launcher probes NATS and its services. Each probe wakes every process, which is most of what an idle cluster would do. */
export class ProbePace {
  private alertUntil = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Pick<Host['clock'], 'monotonic'>) {}

  /** Something has happened that may change the health of a unit, or one is not healthy. */
  alert(): void {
    this.alertUntil = this.clock.monotonic() + alertFor;
  }

  /** For one kind of probe. The result is called every `alertInterval`, and says whether the probe is due. Quiet probes of all kinds fall into the same second. */
  schedule(): () => boolean {
    let lastRound: number | undefined;
    return () => {
      const now = this.clock.monotonic();
      const round = Math.floor(now / quietInterval);
      const isDue = now < this.alertUntil || round !== lastRound;
      lastRound = round;
      return isDue;
    };
  }
}
