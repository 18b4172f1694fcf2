import { type Bus, Subjects } from '@orrery/bus';
import { type Host, Life, type Milliseconds, mortalHost, type ProcessExit } from '@orrery/runtime';
import { ORRERY_VERSION, type ProcessControl, type RunningService, type ServiceFile } from '@orrery/service';
import type { ServicePlan } from '../cluster-plan/service-plan.ts';
import { CrashScope } from './crash-scope.ts';
import { mortalBus } from './mortal-bus.ts';
import { pauseFor } from './pause-for.ts';
import { type InProcessLinks, launchInProcess } from './service-catalog.ts';
import type { InstanceReport } from './shared-process-messages.ts';

/** Long enough for the response to the `kill` fault to leave. */
const faultKillDelay: Milliseconds = 20;

export interface HostedInstanceParts {
  readonly plan: Pick<ServicePlan, 'service' | 'unit' | 'role'>;
  readonly host: Host;
  readonly links: InProcessLinks;
  readonly processId: number;
  readServiceFile(): Promise<ServiceFile<unknown>>;
  /** A connection of its own, as the instance's own user. */
  connect(file: ServiceFile<unknown>): Promise<Bus>;
  report(report: InstanceReport): void;
}

/** One run of a service in the process that simulated nodes share. It can be stopped, killed and paused alone, and exits as its own process would. */
export class HostedInstance {
  private readonly life: Life;
  private readonly scope = new CrashScope((error) => this.crash(error));
  private readonly stopping = new AbortController();
  private readonly stopRequested = Promise.withResolvers<void>();
  private isConnected = false;

  constructor(private readonly parts: HostedInstanceParts) {
    this.life = new Life(parts.host.timers);
  }

  /** Resolves when the instance has exited, for whatever reason. */
  run(): Promise<void> {
    this.scope
      .run(() => this.serve())
      .then(
        () => this.exit({ kind: 'exited', exitCode: 0 }),
        (error: unknown) => this.crash(error),
      );
    return new Promise((resolve) => this.life.onEnd(resolve));
  }

  stop(): void {
    this.stopping.abort();
    this.stopRequested.resolve();
    // It may wait for NATS, and has nothing to clean up yet.
    if (!this.isConnected) this.exit({ kind: 'exited', exitCode: 0 });
  }

  kill(): void {
    this.exit({ kind: 'signalled', signal: 'SIGKILL' });
  }

  private async serve(): Promise<void> {
    const { plan, readServiceFile, connect, report } = this.parts;
    const file = await readServiceFile();
    const connection = await connect(file);
    if (this.life.isOver) return connection.close();
    this.isConnected = true;
    const bus = this.scope.around(mortalBus(connection, this.life));
    const service = await this.start(file, bus).catch((error: unknown) => {
      if (!this.stopping.signal.aborted) throw error;
    });
    if (service) this.life.run(() => report({ kind: 'started', unit: plan.unit }));
    await this.stopRequested.promise;
    await service?.stop();
    await bus.close();
  }

  private start({ cluster, instance, settings }: ServiceFile<unknown>, bus: Bus): Promise<RunningService> {
    const { plan, host, links, processId } = this.parts;
    const process: ProcessControl = {
      kill: () => void host.timers.after(faultKillDelay, () => this.kill()),
      pause: (duration) => pauseFor(this.life, duration, host.timers),
    };
    return launchInProcess(
      { ...plan, instance, settings } as ServicePlan,
      { host: mortalHost(host, this.life), bus, subjects: new Subjects(cluster), instance, process },
      links,
      { processId, version: ORRERY_VERSION },
      this.stopping.signal,
    );
  }

  private crash(error: unknown): void {
    if (this.life.isOver) return;
    this.parts.host.logger.error('service crashed', { error });
    this.exit({ kind: 'exited', exitCode: 1 });
  }

  private exit(exit: ProcessExit): void {
    if (this.life.isOver) return;
    // In the scope, so that what fails while it is torn down does not count against another instance.
    this.scope.run(() => this.life.end());
    this.parts.report({ kind: 'exited', unit: this.parts.plan.unit, exit });
  }
}
