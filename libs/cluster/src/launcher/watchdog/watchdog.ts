import type { Host, Milliseconds, Timer } from '@orrery/runtime';

/** The limit is divided into so many rounds, each with one ping for every process. */
const roundsMax = 6;

/** A process that has started, and is not being stopped. */
export interface WatchedProcess {
  readonly name: string;
  readonly processId: number;
  /** Whether the process responds in that time. `isOverdue`: it has missed a round, so every way to reach it is tried. */
  ping(timeout: Milliseconds, isOverdue: boolean): Promise<boolean>;
  /** What stops the process on purpose, or did within `recently`. */
  holder(recently: Milliseconds): Promise<string | undefined>;
  /** With SIGKILL. Its unit starts it again. */
  kill(): void;
}

export interface WatchdogParts {
  /** How long a process may be silent. */
  readonly limit: Milliseconds;
  readonly host: Pick<Host, 'timers' | 'clock' | 'logger'>;
  isBrokerSilent(): Promise<boolean>;
}

interface Watch {
  /** Pings since the last response, to whichever ping. */
  unanswered: number;
  /** Those among them for which the process alone is to blame. */
  blamed: number;
}

/** Kills a process that stays unresponsive while the others respond. A slow response counts, however late it is. */
export class Watchdog {
  private readonly watches = new Map<WatchedProcess, Watch>();
  private readonly interval: Milliseconds;
  private timer: Timer | undefined;
  private roundAt: Milliseconds = 0;

  constructor(private readonly parts: WatchdogParts) {
    this.interval = Math.ceil(parts.limit / roundsMax);
  }

  start(): void {
    const { timers, clock, logger } = this.parts.host;
    this.roundAt = clock.monotonic();
    this.timer ??= timers.every(this.interval, () => {
      this.round().catch((error: unknown) => logger.warn('unresponsive processes not checked', { error }));
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.watches.clear();
  }

  /** Until the returned function is called. */
  watch(watched: WatchedProcess): () => void {
    this.watches.set(watched, { unanswered: 0, blamed: 0 });
    return () => void this.watches.delete(watched);
  }

  private async round(): Promise<void> {
    const now = this.parts.host.clock.monotonic();
    const hasStalled = now - this.roundAt > this.interval * 1.5;
    this.roundAt = now;
    const silent = [...this.watches].filter(([, { unanswered }]) => unanswered > 0);
    const areMostOthersSilent = (silent.length - 1) * 2 > this.watches.size - 1;
    for (const [, watch] of silent) watch.blamed = hasStalled || areMostOthersSilent ? 0 : watch.blamed + 1;
    for (const [watched, watch] of this.watches) void this.ping(watched, watch);
    if (silent.length === 0) return;
    if (await this.parts.isBrokerSilent()) for (const [, watch] of silent) watch.blamed = 0;
    for (const [watched, watch] of silent) if (watch.blamed >= roundsMax) await this.killUnlessHeld(watched, watch);
  }

  private async ping(watched: WatchedProcess, watch: Watch): Promise<void> {
    const isOverdue = watch.unanswered++ > 0;
    if (await watched.ping(this.parts.limit, isOverdue)) Object.assign(watch, { unanswered: 0, blamed: 0 });
  }

  private async killUnlessHeld(watched: WatchedProcess, watch: Watch): Promise<void> {
    const { limit, host } = this.parts;
    const holder = await watched.holder(limit);
    if (watch.blamed < roundsMax || !this.watches.has(watched)) return;
    watch.blamed = 0;
    const fields = { instance: watched.name, processId: watched.processId, limitMs: limit };
    if (holder) return host.logger.info('unresponsive process is held, and stays', { ...fields, holder });
    host.logger.warn('process has not responded within restartUnresponsive, killing it', fields);
    this.watches.delete(watched);
    watched.kill();
  }
}
