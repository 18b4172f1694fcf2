import type { Bus } from '@orrery/bus';
import type { RunningService } from '@orrery/service';
import { CannotKillError, type Unit, type UnitHealth, type UnitStatus } from './unit.ts';

/** What an in-process unit needs at each start. */
export interface InProcessParts {
  readonly service: string;
  readonly instance: string;
  readonly processId: number;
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

/** A service inside the launcher's process. */
export class InProcessUnit implements Unit {
  private life: Life | undefined;
  private starts = 0;

  constructor(private readonly parts: InProcessParts) {}

  get service(): string {
    return this.parts.service;
  }

  get instance(): string {
    return this.parts.instance;
  }

  async start(): Promise<void> {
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
    const { life } = this;
    this.life = undefined;
    await life?.stop();
  }

  async kill(): Promise<void> {
    throw new CannotKillError(this.instance);
  }

  async status(): Promise<UnitStatus> {
    const { service, instance, processId, health } = this.parts;
    const unit = { service, instance, restarts: Math.max(0, this.starts - 1) };
    if (!this.life) return { ...unit, state: 'stopped', processId: 0, healthy: false, message: '', version: '' };
    return { ...unit, state: 'running', processId, ...(await health()) };
  }

  private begin(): Life {
    this.starts++;
    const stopping = new AbortController();
    const running = this.launch(stopping.signal);
    return {
      started: running.then(() => undefined),
      stop: async () => {
        stopping.abort();
        const launched = await running.catch(() => undefined);
        await launched?.service.stop();
        await launched?.bus.close();
      },
    };
  }

  private async launch(signal: AbortSignal): Promise<{ service: RunningService; bus: Bus }> {
    const bus = await this.parts.connect();
    try {
      return { bus, service: await this.parts.launch(bus, signal) };
    } catch (error) {
      await bus.close();
      throw error;
    }
  }
}
