import { formatDuration, type Milliseconds } from '@orrery/runtime';
import type { TrialContext } from './trial-order.ts';

const pollInterval: Milliseconds = 20;
/** The operator has seen the last change, so the cluster may go on. */
const briefQuiet: Milliseconds = 40;
/** Of the cluster's time after a change: longer than probe delays and grace periods usually are. */
const horizonSeconds = 120;

/** Unwinds a trial that has a finding. */
export class TrialOver extends Error {}

/** Waits for operator and cluster. The cluster's timers are skipped; the operator's are real. Throws `TrialOver`. */
export class Rest {
  private deadline: Milliseconds = 0;
  /** Counted in polls, so that a blocked event loop does not pass for silence. */
  private idle: Milliseconds = 0;
  private skipped = { seconds: 0, atVersion: -1 };

  constructor(private readonly context: TrialContext) {}

  /** Until the operator is quiet, or `limit` has passed. The cluster's clock is left alone. */
  async untilQuiet(limit: Milliseconds = Infinity): Promise<void> {
    this.begin();
    await this.quiet(this.context.scenario.timing.quietPeriod, this.context.clock.monotonic() + limit);
  }

  /** Until the operator is quiet and `condition` holds for the objects, or nothing has changed for `wait`. */
  async until(condition: () => boolean, wait = this.context.scenario.timing.requeueWait): Promise<void> {
    const { objects, clock, scenario, operator } = this.context;
    this.begin(wait);
    let last = { version: objects.version, at: clock.monotonic() };
    let judged = { revision: -1, isDone: false };
    const isDone = (): boolean => {
      if (judged.revision !== objects.revision) judged = { revision: objects.revision, isDone: condition() };
      return judged.isDone;
    };
    for (;;) {
      await this.quiet(briefQuiet);
      if (!isDone() && (await this.skipToChange())) continue;
      const { version } = objects;
      if (version !== last.version) last = { version, at: clock.monotonic() };
      await this.quiet(scenario.timing.quietPeriod);
      operator.rested();
      if (isDone() || (objects.version === version && clock.monotonic() - last.at >= wait)) return;
    }
  }

  /** Advances the cluster's clock until an object changes; false if none does. */
  async skipToChange(): Promise<boolean> {
    const { objects, cluster } = this.context;
    const { version } = objects;
    if (this.skipped.atVersion !== version) this.skipped = { seconds: 0, atVersion: version };
    while (objects.version === version && this.skipped.seconds < horizonSeconds) {
      const seconds = Math.min(this.skipped.seconds + 2, 30);
      this.skipped.seconds += seconds;
      await cluster.clock.advance(`${seconds}s`);
    }
    if (objects.version !== version) this.idle = 0;
    return objects.version !== version;
  }

  private begin(wait: Milliseconds = 0): void {
    const { clock, scenario } = this.context;
    this.idle = 0;
    // The timeout of a start comes first, and says more.
    this.deadline = clock.monotonic() + scenario.timing.timeout + wait + 1000;
  }

  private async quiet(period: Milliseconds, end: Milliseconds = Infinity): Promise<void> {
    const { operator, objects, record, clock, timers, scenario } = this.context;
    do {
      const before = operator.activity + objects.version;
      await timers.sleep(pollInterval);
      await operator.supervise();
      if (clock.monotonic() > this.deadline) {
        const timeout = formatDuration(scenario.timing.timeout);
        record.find(
          'the operator never rests',
          `After ${timeout} it still sends requests or uses CPU. Its last request was "${operator.lastRequest}".`,
        );
      }
      if (record.finding) throw new TrialOver();
      const isActive = operator.activity + objects.version !== before || operator.isBusy;
      this.idle = isActive ? 0 : this.idle + pollInterval;
    } while (this.idle < period && clock.monotonic() < end);
  }
}
