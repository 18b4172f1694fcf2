import type { Corrupt, Fault } from '@orrery/proto/chaos';
import { type Disk, damageFile, damageKinds, type Logger, type Random } from '@orrery/runtime';
import { OrderRefusedError } from '../order-refused-error.ts';
import type { ActiveFault } from './active-faults.ts';
import type { FaultEffects } from './fault-effects.ts';

/** One copy of replicated data, as the fault `disk-corrupt` needs it. */
export interface DataCopy {
  /** Has its files. */
  readonly disk: Disk;
  /** Why the other copies could not repair this one now; `undefined` if they could. */
  obstacle(): Promise<string | undefined>;
  /** Resolves when nothing has its files open. */
  stop(): Promise<void>;
  /** Does not wait for the repair. */
  start(): Promise<void>;
  /** The paths of the files that may be damaged. */
  files(): Promise<string[]>;
}

interface Outage {
  readonly fault: ActiveFault;
  readonly stopped: Promise<void>;
  damage?: Promise<string | undefined>;
}

/**
 * An instance's part of `disk-corrupt`: its copy is stopped while the fault is active, and an order in that time damages it. Between the two, the sender
 * checks the other copies once more. Both orders may be repeated, because they can outlast a request's timeout.
 */
export class DiskCorruption {
  private outage: Outage | undefined;

  constructor(
    private readonly copy: DataCopy,
    private readonly effects: FaultEffects,
    private readonly logger: Logger,
  ) {}

  /** Resolves when the copy is stopped. Throws `OrderRefusedError`, and then has changed nothing. */
  async begin(order: Fault): Promise<void> {
    if (this.outage?.fault.id === order.id) return this.outage.stopped;
    if (this.outage) throw new OrderRefusedError('another disk-corrupt has stopped it');
    await this.effects.begin(order, async (fault) => {
      this.outage = { fault, stopped: this.stop() };
      await this.outage.stopped.catch((error: unknown) => {
        this.outage = undefined;
        throw error;
      });
      return () => this.restart();
    });
  }

  /** Says what it has done; `undefined` where no file holds data. Throws `OrderRefusedError`. */
  async corrupt({ id, damage }: Corrupt): Promise<string | undefined> {
    const { outage } = this;
    await outage?.stopped;
    if (outage?.fault.id !== id || outage.fault.ended.signal.aborted)
      throw new OrderRefusedError('disk-corrupt has ended before it could damage a file');
    outage.damage ??= this.damage(outage.fault, damage);
    return outage.damage;
  }

  private async stop(): Promise<void> {
    const obstacle = await this.copy.obstacle();
    if (obstacle !== undefined) throw new OrderRefusedError(`disk-corrupt needs intact other copies, but ${obstacle}`);
    await this.copy.stop();
  }

  private async restart(): Promise<void> {
    await Promise.allSettled([this.outage?.damage]);
    await this.copy.start().finally(() => {
      this.outage = undefined;
    });
  }

  private async damage(fault: ActiveFault, wanted: string): Promise<string | undefined> {
    const { random } = fault;
    const kind = wanted ? damageKinds.find((one) => one === wanted) : takeOne([...damageKinds], random);
    if (kind === undefined) throw new OrderRefusedError(`this release has no damage "${wanted}"`);
    const files = await this.copy.files();
    while (files.length > 0) {
      const damage = await damageFile(this.copy.disk, takeOne(files, random), kind, random);
      if (damage === undefined) continue;
      fault.strikes += 1;
      this.logger.warn('file damaged by a fault', { damage });
      return damage;
    }
    return undefined;
  }
}

/** Removes it from `list`, which is not empty. */
function takeOne<T>(list: T[], random: Random): T {
  return list.splice(random.integer(list.length), 1)[0] as T;
}
