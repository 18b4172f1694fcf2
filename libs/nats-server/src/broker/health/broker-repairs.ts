import { Backoff, type Host, type Milliseconds } from '@orrery/runtime';
import type { Diagnosis } from './broker-diagnoser.ts';

export interface Repair {
  /** Names of the servers to restart. */
  readonly brokers: readonly string[];
  /** Their JetStream data is discarded, as far as it has another copy. */
  readonly discards: boolean;
  /** The event streams are the reason. */
  readonly isForEvents?: boolean;
  readonly reason: string;
}

/** Decides which NATS servers to restart now: one at a time, and with backoff while that does not help. */
export class BrokerRepairs {
  private readonly backoff: Backoff;
  private last: { readonly brokers: readonly string[]; readonly nextAt: Milliseconds } | undefined;

  /** `names`: of all servers, running or not. */
  constructor(
    private readonly names: readonly string[],
    private readonly host: Pick<Host, 'clock' | 'random'>,
  ) {
    this.backoff = new Backoff({ initialMs: 4_000, maxMs: 300_000 }, host.random);
  }

  /** The caller carries it out. `isOneStarting`: a server is reading its data, and so is not in the diagnosis. */
  next(diagnosis: Diagnosis, isOneStarting: boolean): Repair | undefined {
    const { last } = this;
    const now = this.host.clock.monotonic();
    const isDue = last === undefined || now >= last.nextAt;
    const hasHelped = last?.brokers.every((name) => isHealthy(diagnosis, name)) ?? true;
    if (isDue && hasHelped) {
      this.backoff.reset();
      this.last = undefined;
    }
    if (isOneStarting || !(isDue || hasHelped)) return undefined;
    const repair = this.ofEvents(diagnosis) ?? this.ofOne(diagnosis) ?? this.ofAll(diagnosis);
    if (repair) this.last = { brokers: repair.brokers, nextAt: now + this.backoff.next() };
    return repair;
  }

  private ofEvents({ stuckEvents: reason }: Diagnosis): Repair | undefined {
    return reason ? { brokers: this.names, discards: true, isForEvents: true, reason } : undefined;
  }

  /**
   * A server without room does not start again until it has some. It is ended all the same while all others can serve: a server with a write error may stop
   * reading its routes, which cuts its clients off.
   */
  private ofOne(diagnosis: Diagnosis): Repair | undefined {
    // The last one goes last: what it lacks may be another server's restart.
    const wasLast = (name: string): number => Number(this.last?.brokers.includes(name) ?? false);
    for (const name of this.names.toSorted((a, b) => wasLast(a) - wasLast(b))) {
      const broker = diagnosis.brokers.get(name);
      if (broker?.remedy === undefined) continue;
      const others = this.names.filter((other) => other !== name);
      const isSpare = others.length > 0 && others.every((other) => canServe(diagnosis, other));
      if (broker.hasRoom || isSpare) {
        return { brokers: [name], discards: broker.remedy === 'rebuild', reason: broker.health.message };
      }
    }
    return undefined;
  }

  /** Without a majority or without room a new log would be stuck too. */
  private ofAll({ brokers, isLogStuck }: Diagnosis): Repair | undefined {
    const canWork = 2 * brokers.size > this.names.length && [...brokers.values()].every(({ hasRoom }) => hasRoom);
    if (!isLogStuck || !canWork) return undefined;
    return { brokers: this.names, discards: true, reason: 'the registry log makes no progress' };
  }
}

function isHealthy({ brokers }: Diagnosis, name: string): boolean {
  return brokers.get(name)?.health.healthy === true;
}

function canServe({ brokers }: Diagnosis, name: string): boolean {
  const broker = brokers.get(name);
  return broker?.hasRoom === true && broker.remedy === undefined;
}
