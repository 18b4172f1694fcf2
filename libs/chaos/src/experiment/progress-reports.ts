import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { faultLimits } from '@orrery/service';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { tryOrder } from '../cluster/instance-orders.ts';
import type { ProbeState, Verdict } from '../description/result.ts';

/** Reports one run to the API servers, which show it in their metrics. The run does not depend on them: they may be down, or of an older release. */
export class ProgressReports {
  private readonly ended = new AbortController();
  private startedAt: Milliseconds = 0;
  private reporting: Promise<void> | undefined;

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly experiment: string,
    private readonly probeStates: () => ProbeState[],
  ) {}

  start(): void {
    this.startedAt = this.cluster.host.clock.monotonic();
    this.reporting = this.keepReporting();
  }

  async end(verdict: Verdict): Promise<void> {
    this.ended.abort();
    await this.reporting;
    await this.report(verdict);
  }

  private async keepReporting(): Promise<void> {
    const { signal } = this.ended;
    while (!signal.aborted) {
      await this.report('Running');
      await sleepOrStop(this.cluster.host.timers, faultLimits.progressInterval, signal);
    }
  }

  private async report(phase: Verdict | 'Running'): Promise<void> {
    const { cluster, experiment } = this;
    const durationMs = cluster.host.clock.monotonic() - this.startedAt;
    const value = { experiment, phase, durationMs, probeStates: this.probeStates() };
    const servers = cluster.instances.filter(({ service }) => service.name === 'apiserver');
    await Promise.allSettled(servers.map((server) => tryOrder(cluster, server, { $case: 'progress', value })));
  }
}
