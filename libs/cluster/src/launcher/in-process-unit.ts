import type { Bus } from '@orrery/bus';
import type { Host } from '@orrery/runtime';
import { RestartSchedule, type RunningService, type Unit, type UnitHealth, type UnitStatus } from '@orrery/service';
import { CrashScope } from './crash-scope.ts';
import { CannotKillError } from './unit-errors.ts';

/** What an in-process unit needs at each start. */
export interface InProcessParts {
  readonly service: string;
  readonly instance: string;
  readonly processId: number;
  readonly host: Pick<Host, 'timers' | 'random' | 'logger'>;
  /** A connection of its own, as the service's own user. */
  connect(): Promise<Bus>;
  /** Starts the service on that connection; gives up when `signal` aborts. */
  launch(bus: Bus, signal: AbortSignal): Promise<RunningService>;
  /** Health as the service itself reports it. */
  health(): Promise<UnitHealth>;
}

/** One life of the service, from the first moment of its start. */
interface Life {
  readonly started: Promise<void>;
  stop(): Promise<void>;
}

/** A service inside the launcher's process. After an uncaught error it is stopped and started again, as its own process would be. */
export class InProcessUnit implements Unit {
  readonly service: string;
  readonly instance: string;
  private readonly restarts: RestartSchedule;
  private life: Life | undefined;
  /** From an uncaught error until the next life begins. Two lives never overlap: they would share ports and files. */
  private crash: { readonly message: string; readonly stopped: Promise<void> } | undefined;
  private wanted = false;
  private starts = 0;
  private lastExitCode = 0;

  constructor(private readonly parts: InProcessParts) {
    this.service = parts.service;
    this.instance = parts.instance;
    this.restarts = new RestartSchedule(parts.host);
  }

  get crashAges(): readonly number[] {
    return this.restarts.crashAges;
  }

  async start(): Promise<void> {
    this.wanted = true;
    if (this.crash) await this.crash.stopped;
    if (!this.wanted) return;
    const life = this.life ?? this.begin();
    this.life = life;
    try {
      await life.started;
    } catch (error) {
      if (this.life === life) this.life = undefined;
      throw error;
    }
  }

  async stop(): Promise<void> {
    const { life, crash } = this;
    this.wanted = false;
    this.life = undefined;
    this.lastExitCode = 0;
    this.restarts.cancel();
    await life?.stop();
    await crash?.stopped;
  }

  async kill(): Promise<void> {
    throw new CannotKillError(this.instance);
  }

  async status(): Promise<UnitStatus> {
    const { service, instance, processId, health } = this.parts;
    const { life, crash, wanted, lastExitCode } = this;
    const unit = { service, instance, restarts: Math.max(0, this.starts - 1), ...(lastExitCode && { lastExitCode }) };
    const down = { ...unit, processId: 0, healthy: false, version: '' };
    if (crash && wanted) return { ...down, state: 'restarting', message: crash.message };
    if (!life) return { ...down, state: 'stopped', message: '' };
    return { ...unit, state: 'running', processId, ...(await health()) };
  }

  private begin(): Life {
    this.starts++;
    this.crash = undefined;
    this.restarts.started();
    const stopping = new AbortController();
    const scope = new CrashScope((error) => this.crashed(life, error));
    const running = scope.run(() => this.launch(scope, stopping.signal));
    const life = {
      started: running.then(() => undefined),
      stop: async () => {
        stopping.abort();
        const launched = await running.catch(() => undefined);
        try {
          await launched?.service.stop();
        } finally {
          await launched?.bus.close();
        }
      },
    };
    return life;
  }

  private async launch(scope: CrashScope, signal: AbortSignal): Promise<{ service: RunningService; bus: Bus }> {
    const bus = scope.around(await this.parts.connect());
    try {
      return { bus, service: await this.parts.launch(bus, signal) };
    } catch (error) {
      await bus.close();
      throw error;
    }
  }

  private crashed(life: Life, error: unknown): void {
    const { logger } = this.parts.host;
    logger.error('service crashed', { error });
    if (this.life !== life || this.crash) return;
    // Not in the middle of its start, which would fail, and with it that of the cluster.
    const stopped = Promise.allSettled([life.started])
      .then(() => life.stop())
      .catch((reason: unknown) => logger.error('crashed service did not stop cleanly', { error: reason }))
      .then(() => {
        if (this.life === life) this.life = undefined;
        this.restartLater();
      });
    this.crash = { message: `crashed: ${String(error)}`, stopped };
    this.lastExitCode = 1;
  }

  private restartLater(): void {
    if (!this.wanted) return;
    this.restarts.later(() =>
      this.start().catch((error: unknown) => {
        this.parts.host.logger.error('restarted service is not ready', { error });
        this.crash ??= { message: `did not start: ${String(error)}`, stopped: Promise.resolve() };
        this.restartLater();
      }),
    );
  }
}
