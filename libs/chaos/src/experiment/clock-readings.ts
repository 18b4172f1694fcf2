import type { Milliseconds } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';

/** An hour at one a second. Beyond it each reading replaces the last. */
const readingsMax = 3_600;

/** Relates the cluster's clock, which may be advanced before or during a run, to that of the runner. */
export class ClockReadings {
  private readonly readings: { readonly runner: Milliseconds; readonly cluster: Milliseconds }[] = [];

  constructor(private readonly cluster: Pick<ChaosCluster, 'host' | 'clusterNow'>) {}

  /** Never rejects. */
  async take(): Promise<void> {
    const { host } = this.cluster;
    try {
      const cluster = await this.cluster.clusterNow?.();
      if (cluster !== undefined) this.readings.splice(readingsMax, 1, { cluster, runner: host.clock.now() });
    } catch (error) {
      host.logger.debug("the cluster's time is not known", { error });
    }
  }

  /** When the cluster's clock showed that time. Without readings the clocks are the same. */
  runnerTimeOf(timeMs: Milliseconds): Milliseconds {
    const before = this.readings.findLast(({ cluster }) => cluster < timeMs);
    const after = this.readings[before ? this.readings.indexOf(before) + 1 : 0];
    if (before && after) {
      const share = (timeMs - before.cluster) / (after.cluster - before.cluster);
      return Math.round(before.runner + share * (after.runner - before.runner));
    }
    const nearest = before ?? after;
    return nearest ? nearest.runner + timeMs - nearest.cluster : timeMs;
  }
}
