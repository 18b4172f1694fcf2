import {
  type ChildProcess,
  type Clock,
  exitCodeOf,
  type Logger,
  type Milliseconds,
  type Random,
  type Timers,
} from '@orrery/runtime';
import { RestartSchedule, type Unit, type UnitHealth, type UnitStatus } from '@orrery/service';

/** How a process of the cluster is started. */
export interface ServiceCommand {
  readonly program: string;
  readonly args: readonly string[];
  /** The whole environment. Default: the launcher's. */
  readonly env?: Readonly<Record<string, string>>;
  /** It is a built-in service of this build, which can be spawned before its turn, and reports over IPC when it is ready. */
  readonly awaitsStart?: boolean;
}

/** A service's process, or its place in a shared one. */
export interface SpawnedService extends ChildProcess {
  /** Where it awaits its start: resolves when it has loaded its code, or has exited. */
  readonly loaded?: Promise<unknown>;
  /** Resolves when the service is ready for work; rejects when `gone` aborts first. */
  ready(gone: AbortSignal): Promise<void>;
}

/** What a process unit needs. */
export interface ProcessParts {
  readonly service: string;
  readonly instance: string;
  readonly timers: Timers;
  readonly random: Random;
  /** Without it, crashes are not remembered. */
  readonly clock?: Clock;
  readonly logger: Logger;
  /** Where the process writes its log lines. */
  readonly logFile: string;
  spawn(): Promise<SpawnedService>;
  /** Why the process ended, as far as its log tells. */
  lastError(): Promise<string | undefined>;
  /** Health as the process itself reports it. */
  health(): Promise<UnitHealth>;
  /** Called with each new process, and with `undefined` when it has ended. */
  onProcess?(processId: number | undefined): Promise<void>;
}

/** The process ended before it was ready for work. */
export class EndedWhileStartingError extends Error {
  override readonly name = 'EndedWhileStartingError';
  constructor(
    readonly instance: string,
    readonly logFile: string,
    reason: string | undefined,
    options: ErrorOptions,
  ) {
    super(`${instance} did not start: ${reason ?? `its log is ${logFile}`}`, options);
  }
}

/** After this a process that was asked to stop is killed. */
const stopTimeout: Milliseconds = 10_000;

/** A part of the cluster as a process of its own, started again whenever it ends unasked. */
export class ProcessUnit implements Unit {
  readonly service: string;
  readonly instance: string;
  private child: ChildProcess | undefined;
  private wanted = false;
  private readonly restarts: RestartSchedule;
  private starts = 0;
  private lastExitCode = 0;

  constructor(private readonly parts: ProcessParts) {
    this.service = parts.service;
    this.instance = parts.instance;
    this.restarts = new RestartSchedule(parts);
  }

  get crashAges(): readonly number[] {
    return this.restarts.crashAges;
  }

  async start(): Promise<void> {
    this.wanted = true;
    if (this.child) return;
    this.restarts.cancel();
    await this.launch();
  }

  async stop(): Promise<void> {
    this.wanted = false;
    this.restarts.cancel();
    const child = this.child;
    if (!child) return;
    child.kill('SIGTERM');
    const force = this.parts.timers.after(stopTimeout, () => child.kill('SIGKILL'));
    await child.exited;
    force.cancel();
  }

  async kill(): Promise<void> {
    const child = this.child;
    if (!child) return;
    child.kill('SIGKILL');
    await child.exited;
  }

  async status(): Promise<UnitStatus> {
    const { service, instance } = this.parts;
    const { child, starts, lastExitCode } = this;
    const unit = { service, instance, restarts: Math.max(0, starts - 1), lastExitCode };
    if (!child) {
      const state = this.wanted ? 'restarting' : 'stopped';
      return { ...unit, state, processId: 0, healthy: false, message: '', version: '' };
    }
    return { ...unit, state: 'running', processId: child.pid, ...(await this.parts.health()) };
  }

  private async launch(): Promise<void> {
    const { spawn, onProcess } = this.parts;
    const child = await spawn();
    this.child = child;
    this.starts++;
    const gone = new AbortController();
    this.restarts.started();
    void child.exited.then(async (exit) => {
      gone.abort();
      this.child = undefined;
      this.lastExitCode = exitCodeOf(exit);
      if (this.wanted) this.restartLater(exit);
      await onProcess?.(undefined);
    });
    await onProcess?.(child.pid);
    await this.untilReady(child, gone.signal);
  }

  private async untilReady(child: SpawnedService, gone: AbortSignal): Promise<void> {
    const { lastError, instance, logFile } = this.parts;
    try {
      await child.ready(gone);
    } catch (error) {
      if (!gone.aborted) throw error;
      throw new EndedWhileStartingError(instance, logFile, await lastError(), { cause: error });
    }
  }

  private restartLater(exit: object): void {
    const { logger, instance } = this.parts;
    const delayMs = this.restarts.later(() => {
      const { starts } = this;
      this.launch().catch((error: unknown) => {
        logger.error('restarted process is not ready', { instance, error });
        // No process was spawned, whose exit would bring the next attempt.
        if (this.wanted && this.starts === starts) this.restartLater(exit);
      });
    });
    logger.warn('process ended, starting it again', { instance, exit, delayMs });
  }
}
