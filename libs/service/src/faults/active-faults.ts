import type { Fault, FaultState } from '@orrery/proto/chaos';
import { type Host, type Milliseconds, type Random, SeededRandom, sleepOrStop, type Timer } from '@orrery/runtime';

/** The faults that an instance brings about itself. `count-writes` harms nothing: probes learn from it which instance acts. */
export const hookKinds = [
  'cut',
  'delay',
  'lose',
  'repeat',
  'reorder',
  'api-error',
  'api-conflict',
  'api-late',
  'api-lost',
  'api-throttle',
  'stale-list',
  'watch-break',
  'watch-expire',
  'watch-lag',
  'disk-slow',
  'disk-full',
  'disk-no-sync',
  'disk-corrupt',
  'clock',
  'memory',
  'cpu',
  'pause',
  'count-writes',
] as const;
export type HookKind = (typeof hookKinds)[number];

export interface ActiveFault extends Fault {
  readonly random: Random;
  readonly ended: AbortController;
  strikes: number;
  endsAt: Milliseconds;
  timer?: Timer;
}

/** The faults of one kind since the instance started. */
export interface FaultTally {
  readonly kind: string;
  readonly active: number;
  readonly begun: number;
  readonly strikes: number;
}

/** Ended faults whose strikes can still be asked for. */
const endedMax = 64;

/** The faults of one instance. Each has a timer of the instance's own, so it ends whatever becomes of its sender. */
export class ActiveFaults {
  private readonly active = new Map<string, ActiveFault>();
  private recentlyEnded: FaultState[] = [];
  /** By kind. */
  private readonly totals = new Map<string, { begun: number; endedStrikes: number }>();
  private readonly closed = new AbortController();
  private readonly sleepers = new Set<() => void>();
  private change = Promise.withResolvers<void>();
  private stalls = 0;

  /** `onChange` is called after each begin and end. */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
    private readonly onChange: () => void,
  ) {}

  get size(): number {
    return this.active.size;
  }

  get isClosed(): boolean {
    return this.closed.signal.aborted;
  }

  /** The instance is paused, or waits for the processor. */
  get isStalled(): boolean {
    return this.stalls > 0;
  }

  /** Resolves when the next fault or stall has ended. */
  get changed(): Promise<void> {
    return this.change.promise;
  }

  has(id: string): boolean {
    return this.active.has(id);
  }

  /** Without those for API clients and pods. */
  of(kind: HookKind): ActiveFault[] {
    return [...this.active.values()].filter(
      (fault) => fault.kind === kind && !isForClients(fault) && fault.podUids.length === 0,
    );
  }

  /** The faults of a kind that strike this time, among those that are `meant`. */
  striking(kind: HookKind, meant: (fault: ActiveFault) => boolean = () => true): ActiveFault[] {
    return struckOf(this.of(kind).filter(meant));
  }

  /** The same for the faults that an API server injects into its clients' requests. */
  strikingClients(kind: HookKind, meant: (fault: ActiveFault) => boolean): ActiveFault[] {
    return struckOf([...this.active.values()].filter((one) => one.kind === kind && isForClients(one) && meant(one)));
  }

  /** Prolongs a fault that is active already. */
  begin(order: Fault): ActiveFault {
    const { clock, timers } = this.host;
    const fault: ActiveFault = this.active.get(order.id) ?? {
      ...order,
      random: new SeededRandom(order.seed),
      ended: new AbortController(),
      strikes: 0,
      endsAt: 0,
    };
    fault.timer?.cancel();
    fault.timer = timers.after(order.durationMs, () => this.finish(fault));
    fault.endsAt = clock.monotonic() + order.durationMs;
    if (!this.has(fault.id)) {
      this.totalOf(fault).begun += 1;
      this.log('fault begins', fault);
    }
    this.active.set(fault.id, fault);
    this.onChange();
    return fault;
  }

  /** Answers the faults with that prefix, also those that have just ended by themselves. */
  end(idPrefix: string): FaultState[] {
    for (const fault of [...this.active.values()]) if (fault.id.startsWith(idPrefix)) this.finish(fault);
    return this.recentlyEnded.filter(({ id }) => id.startsWith(idPrefix));
  }

  states(): FaultState[] {
    return [...this.active.values()].map((fault) => this.stateOf(fault));
  }

  tallies(): FaultTally[] {
    return [...this.totals].map(([kind, { begun, endedStrikes }]) => {
      const active = [...this.active.values()].filter((fault) => fault.kind === kind);
      const strikes = active.reduce((sum, fault) => sum + fault.strikes, endedStrikes);
      return { kind, active: active.length, begun, strikes };
    });
  }

  /** Holds the instance's messages and writes back for `duration`, or until `signal` aborts. */
  async stall(duration: Milliseconds, signal: AbortSignal): Promise<void> {
    this.stalls += 1;
    await sleepOrStop(this.host.timers, duration, signal);
    this.stalls -= 1;
    this.announce();
  }

  /** Resolves after `delay` and outside of any stall; at once when the instance stops. */
  async wait(delay: Milliseconds): Promise<void> {
    if (delay > 0 && !this.isClosed) {
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          timer.cancel();
          this.sleepers.delete(wake);
          resolve();
        };
        const timer = this.host.timers.after(delay, wake);
        this.sleepers.add(wake);
      });
    }
    while (this.isStalled) await this.changed;
  }

  close(): void {
    this.closed.abort();
    this.end('');
    for (const wake of [...this.sleepers]) wake();
  }

  private finish(fault: ActiveFault): void {
    fault.timer?.cancel();
    this.active.delete(fault.id);
    this.totalOf(fault).endedStrikes += fault.strikes;
    this.recentlyEnded = [...this.recentlyEnded, { ...this.stateOf(fault), remainingMs: 0 }].slice(-endedMax);
    fault.ended.abort();
    this.log('fault ends', fault);
    this.onChange();
    this.announce();
  }

  private totalOf({ kind }: ActiveFault): { begun: number; endedStrikes: number } {
    return this.totals.getOrInsertComputed(kind, () => ({ begun: 0, endedStrikes: 0 }));
  }

  private announce(): void {
    this.change.resolve();
    this.change = Promise.withResolvers();
  }

  private stateOf({ id, kind, text, strikes, endsAt }: ActiveFault): FaultState {
    return { id, kind, text, strikes, remainingMs: Math.max(0, Math.ceil(endsAt - this.host.clock.monotonic())) };
  }

  private log(message: string, { kind, text, strikes }: ActiveFault): void {
    if (kind !== 'count-writes') this.host.logger.warn(message, { fault: text, strikes });
  }
}

function isForClients({ user, userAgent }: Fault): boolean {
  return user !== '' || userAgent !== '';
}

function struckOf(faults: readonly ActiveFault[]): ActiveFault[] {
  const isSpent = ({ strikes, strikesMax }: ActiveFault) => strikesMax > 0 && strikes >= strikesMax;
  const struck = faults.filter((fault) => !isSpent(fault) && fault.random.next() < fault.rate);
  for (const fault of struck) fault.strikes += 1;
  return struck;
}

/** How long the faults together hold something back. */
export function delayOf(faults: readonly ActiveFault[]): Milliseconds {
  return faults.reduce((sum, { delayMs }) => sum + delayMs, 0);
}
