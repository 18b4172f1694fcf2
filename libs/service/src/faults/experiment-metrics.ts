import type { Progress } from '@orrery/proto/chaos';
import { BoundedMap, type Clock, type Milliseconds } from '@orrery/runtime';
import type { MetricsRegistry, Series, Value } from '../metrics/metrics-registry.ts';
import { OrderRefusedError } from '../order-refused-error.ts';
import { faultLimits } from './fault-limits.ts';

/** The one that reported least recently makes room. */
const experimentsMax = 64;
const nameLengthMax = 253;
/** A run that has missed so many reports has lost its runner. */
const missedReportsMax = 4;
const phases = ['Running', 'Passed', 'Failed', 'Inconclusive', 'Aborted'];
const probeStates = ['ok', 'failing', 'violated', 'unknown'];

/** The latest run of each experiment, as its runner reports it. A runner is a short-lived command, which Prometheus could not scrape. */
export class ExperimentMetrics {
  private readonly runs = new BoundedMap<string, Progress & { readonly reportedAt: Milliseconds }>(experimentsMax);
  private readonly verdicts: Series<Value>;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
  ) {
    const options = (name: string, help: string, ...labels: string[]) => ({
      name: `orrery_chaos_experiment_${name}`,
      help,
      labels,
    });
    this.verdicts = registry.counter(options('runs_total', 'Runs of experiments that have ended.', 'verdict'));
    // From 0, or `increase` would miss the first run.
    for (const verdict of phases.slice(1)) this.verdicts.of(verdict);
    registry.computed('gauge', options('phase', '1 for the phase of the latest run.', 'experiment', 'phase'), () =>
      this.latest().map(({ experiment, phase }) => [[experiment, phase], 1]),
    );
    registry.computed('gauge', options('duration_seconds', 'Duration of the latest run so far.', 'experiment'), () =>
      this.latest().map(({ experiment, durationMs }) => [[experiment], durationMs / 1_000]),
    );
    registry.computed('gauge', options('probes', 'Probes of the latest run, by state.', 'experiment', 'state'), () =>
      this.latest().flatMap((run) =>
        probeStates.map(
          (state) => [[run.experiment, state], run.probeStates.filter((one) => one === state).length] as const,
        ),
      ),
    );
  }

  /** Throws `OrderRefusedError`. */
  note(progress: Progress): void {
    const { experiment, phase } = progress;
    if (!phases.includes(phase)) throw new OrderRefusedError(`the phase must be one of ${phases.join(', ')}`);
    if (experiment.length > nameLengthMax) throw new OrderRefusedError("the experiment's name is too long");
    this.runs.set(experiment, { ...progress, reportedAt: this.clock.monotonic() });
    if (phase !== 'Running') this.verdicts.of(phase).add();
  }

  private latest(): Progress[] {
    const lostBefore = this.clock.monotonic() - missedReportsMax * faultLimits.progressInterval;
    return [...this.runs.values()].map((run) =>
      run.phase === 'Running' && run.reportedAt < lostBefore ? { ...run, phase: 'Aborted' } : run,
    );
  }
}
