import { KubernetesRelease, type ReleaseChoice } from '@orrery/api/objects';
import { unlessAborted } from '@orrery/runtime';
import type { HealthCheck, Leadership, Manager } from '@orrery/service';
import type { SchedulerConfiguration } from './configuration/configuration-types.ts';
import { shownConfiguration } from './configuration/shown-configuration.ts';
import type { Scheduler } from './scheduler/scheduler.ts';

/** Starts the scheduler, alone or as one of several candidates. */
export class SchedulerRunner implements HealthCheck {
  readonly checkName = 'scheduler';

  constructor(
    private readonly configuration: SchedulerConfiguration,
    private readonly manager: Manager,
    private readonly leadership: Leadership,
    private readonly scheduler: Scheduler,
    private readonly choice: ReleaseChoice,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { manager, scheduler } = this;
    await manager.serveMonitoring(this, shownConfiguration(this.configuration), {
      name: 'kube-scheduler',
      release: KubernetesRelease.of(this.choice),
    });
    await manager.startup.run(scheduler);
    await manager.lead(this.leadership, (signal) => this.lead(signal));
  }

  private async lead(signal: AbortSignal): Promise<void> {
    const { informers } = this.manager;
    this.leadership.refresh(informers);
    await unlessAborted(informers.start(), signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
    if (!signal.aborted) await this.scheduler.lead(signal);
  }

  health(): string | undefined {
    return this.manager.informers.problem;
  }
}
