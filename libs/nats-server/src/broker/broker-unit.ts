import { DiskFullError, exitCodeOf, type Host, type Milliseconds, type ProcessExit } from '@orrery/runtime';
import { crashMemory, RestartSchedule, type Unit, type UnitHealth, type UnitStatus } from '@orrery/service';
import type { NatsServer } from '../server/nats-server.ts';
import { BrokerStartError } from '../server/nats-server-errors.ts';
import type { BrokerObservation } from './health/broker-diagnoser.ts';

const probeTimeout: Milliseconds = 1_000;
/** With less free space the disk counts as full. */
const freeBytesMin = 4 * 1024 * 1024;
/** A log that is being replaced reserves this much beside its predecessor. */
const replacementBytes = 8 * 1024 * 1024;
/** After so many failed starts in a row the JetStream data counts as damaged. */
const failedStartsMax = 2;

export interface StartRequest {
  /** Called with the reason while the start has to wait. */
  onWait(reason: string): void;
  start(): Promise<void>;
}

export interface BrokerUnitParts {
  readonly instance: string;
  readonly server: NatsServer;
  readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'logger'>;
  health(): Promise<UnitHealth>;
  /** Decides when it starts, and on which data. */
  admit(request: StartRequest): Promise<void>;
  /** What the streams of the running servers may grow to. */
  reservedBytes(): Promise<number>;
  onStarted(): void;
  /** Before an orderly stop. */
  onStopping(): Promise<void>;
  /** Called with each new process, and with `undefined` when it has ended. */
  onProcess(processId: number | undefined): Promise<void>;
}

/** A NATS server; started again when it ends unasked. */
export class BrokerUnit implements Unit {
  readonly service = 'nats';
  readonly instance: string;
  readonly server: NatsServer;
  /** By an injected fault. */
  isDiskFull = false;
  /** Its JetStream data may be damaged. */
  isSuspect = false;
  /** In a row. */
  failedStarts = 0;
  private readonly restarts: RestartSchedule;
  private wanted = false;
  private launching: Promise<void> | undefined;
  /** Why the last start has failed, or what the next one waits for. */
  private failure = '';
  private starts = 0;
  private lastExitCode = 0;
  private stoppedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly parts: BrokerUnitParts) {
    this.instance = parts.instance;
    this.server = parts.server;
    this.restarts = new RestartSchedule(parts.host);
  }

  /** An orderly stop counts once: its streams need new leaders all the same. */
  get crashAges(): readonly number[] {
    const { crashAges } = this.restarts;
    const stopAge = Math.round(this.parts.host.clock.monotonic() - this.stoppedAt);
    return stopAge < (crashAges.at(-1) ?? crashMemory) ? [stopAge] : crashAges;
  }

  get monitoringUrl(): string | undefined {
    return this.server.monitoringUrl;
  }

  /** Nobody has stopped it. */
  get isWanted(): boolean {
    return this.wanted;
  }

  /** It has a process that is not ready yet. */
  get isStarting(): boolean {
    return this.launching !== undefined && this.server.processId !== undefined;
  }

  async start(): Promise<void> {
    this.wanted = true;
    this.launching ??= this.launch().finally(() => {
      this.launching = undefined;
    });
    await this.launching;
    this.parts.onStarted();
    await this.parts.onProcess(this.server.processId);
  }

  async stop(): Promise<void> {
    this.wanted = false;
    this.restarts.cancel();
    if (this.server.processId !== undefined) {
      this.lastExitCode = 0;
      this.stoppedAt = this.parts.host.clock.monotonic();
      await this.parts.onStopping();
    }
    await this.server.stop();
    // A start that had no process yet; its caller gets its error.
    await this.launching?.catch(() => undefined);
    await this.server.stop();
    await this.parts.onProcess(undefined);
  }

  async kill(): Promise<void> {
    if (this.server.processId === undefined) return;
    await this.server.kill();
    await this.ended({ kind: 'signalled', signal: 'SIGKILL' });
  }

  /** Like `kill`; the next start is without the JetStream data that has another copy. */
  async rebuild(): Promise<void> {
    this.isSuspect = true;
    await this.kill();
  }

  /** Like `kill`, but the server first writes what it has buffered. */
  async restart(): Promise<void> {
    if (this.server.processId === undefined) return;
    this.server.signal('SIGCONT');
    await this.server.stop();
    await this.ended({ kind: 'exited', exitCode: 0 });
  }

  trustData(): void {
    this.isSuspect = false;
    this.failedStarts = 0;
  }

  /** The server is gone; unless that was wanted, it comes back. */
  async ended(exit: ProcessExit): Promise<void> {
    this.lastExitCode = exitCodeOf(exit);
    this.restartLater();
    await this.parts.onProcess(undefined);
  }

  /** `undefined` while it is not running or still starting. */
  async observe(): Promise<BrokerObservation | undefined> {
    const { server, instance: name } = this;
    const { processId } = server;
    if (processId === undefined || this.isStarting) return undefined;
    const [report, hasRoom] = await Promise.all([server.report(probeTimeout), this.hasRoom()]);
    return { name, processId, report, hasRoom, storeFailure: server.storeFailure, isIsolated: server.isIsolated };
  }

  async status(): Promise<UnitStatus> {
    const health = this.server.processId === undefined ? undefined : await this.parts.health();
    const { service, instance, starts, lastExitCode, wanted } = this;
    const { processId } = this.server;
    const unit = { service, instance, restarts: Math.max(0, starts - 1), lastExitCode };
    if (health && processId !== undefined) return { ...unit, state: 'running', processId, ...health };
    const down = { ...unit, processId: 0, healthy: false, version: '' };
    return wanted
      ? { ...down, state: 'restarting', message: this.failure }
      : { ...down, state: 'stopped', message: '' };
  }

  private async launch(): Promise<void> {
    if (this.server.processId !== undefined) return;
    const onWait = (reason: string): void => {
      this.failure = reason;
    };
    try {
      await this.parts.admit({ onWait, start: () => this.startServer() });
    } catch (error) {
      this.noteFailure(error);
      throw error;
    }
  }

  private async startServer(): Promise<void> {
    const { server, parts } = this;
    if (!(await this.hasRoom())) throw new DiskFullError(`the JetStream data of ${this.instance}`);
    const storeBytesMax = await this.storeBytesMax();
    if (!this.wanted) return;
    this.starts++;
    await server.start({ storeBytesMax });
    this.failure = '';
    this.trustData();
    this.restarts.started();
    parts.host.logger.info('nats-server started', { address: server.address, pid: server.processId });
  }

  /** By itself nats-server refuses a replica whose limit exceeds three quarters of its free space, however little the stream holds. */
  private async storeBytesMax(): Promise<number | undefined> {
    const { server, parts } = this;
    const [ofOthers, free = Number.POSITIVE_INFINITY] = await Promise.all([parts.reservedBytes(), server.freeBytes()]);
    const reserved = Math.max(ofOthers, (await server.hasEventStreams()) ? await server.store.reservedBytes() : 0);
    const needed = reserved + replacementBytes;
    return reserved > 0 && needed > 0.75 * free ? needed : undefined;
  }

  private noteFailure(error: unknown): void {
    if (!this.wanted) return;
    const [failure = ''] = error instanceof DiskFullError ? ['the disk is full'] : (error as Error).message.split('\n');
    if (failure !== this.failure) this.parts.host.logger.error('nats-server did not start', { error });
    this.failure = failure;
    if (error instanceof BrokerStartError && ++this.failedStarts >= failedStartsMax) this.isSuspect = true;
    this.restartLater();
  }

  private restartLater(): void {
    // `noteFailure` has logged it, and tries again.
    if (this.wanted) this.restarts.later(() => this.start().catch(() => undefined));
  }

  async hasRoom(): Promise<boolean> {
    return !this.isDiskFull && ((await this.server.freeBytes()) ?? freeBytesMin) >= freeBytesMin;
  }
}
