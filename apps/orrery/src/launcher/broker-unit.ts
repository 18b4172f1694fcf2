import type { NatsServer } from '@orrery/bus';
import { exitCodeOf, type Logger, type Milliseconds, type ProcessExit, type Timers } from '@orrery/runtime';
import type { Unit, UnitStatus } from './unit.ts';

const restartDelay: Milliseconds = 100;

/** A NATS server; started again when it ends unasked. */
export class BrokerUnit implements Unit {
  readonly service = 'nats';
  private wanted = false;
  private starts = 0;
  private lastExitCode = 0;

  constructor(
    readonly instance: string,
    readonly server: NatsServer,
    private readonly timers: Timers,
    private readonly logger: Logger,
    private readonly onProcess: (processId: number | undefined) => Promise<void>,
  ) {}

  async start(): Promise<void> {
    this.wanted = true;
    const isNew = this.server.processId === undefined;
    if (isNew) this.starts++;
    await this.server.start();
    if (isNew) this.logger.info('nats-server started', { address: this.server.address, pid: this.server.processId });
    await this.onProcess(this.server.processId);
  }

  async stop(): Promise<void> {
    this.wanted = false;
    if (this.server.processId !== undefined) this.lastExitCode = 0;
    await this.server.stop();
    await this.onProcess(undefined);
  }

  async kill(): Promise<void> {
    await this.server.kill();
    await this.ended({ kind: 'signalled', signal: 'SIGKILL' });
  }

  /** The server is gone; unless that was wanted, it comes back. */
  async ended(exit: ProcessExit): Promise<void> {
    this.lastExitCode = exitCodeOf(exit);
    await this.onProcess(undefined);
    if (this.wanted) this.timers.after(restartDelay, () => this.restart());
  }

  async status(): Promise<UnitStatus> {
    const processId = this.server.processId ?? 0;
    const up = processId !== 0;
    const state = up ? 'running' : this.wanted ? 'restarting' : 'stopped';
    const { service, instance, starts, lastExitCode } = this;
    const unit = { service, instance, restarts: Math.max(0, starts - 1), lastExitCode };
    return { ...unit, state, processId, healthy: up, message: '', version: '' };
  }

  private restart(): void {
    if (!this.wanted) return;
    this.start().catch((error: unknown) => {
      this.logger.error('broker did not start again', { error });
      if (this.wanted) this.timers.after(restartDelay * 10, () => this.restart());
    });
  }
}
