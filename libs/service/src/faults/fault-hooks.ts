import type { LogEntry } from '@orrery/bus';
import type { Milliseconds } from '@orrery/runtime';
import type { ServiceContext } from '../service.ts';
import type { ActiveFaults } from './active-faults.ts';
import { BusFaults } from './bus-faults.ts';
import { DiskFaults } from './disk-faults.ts';
import { FaultyFollower } from './faulty-follower.ts';
import { HttpsFaults } from './https-faults.ts';

/** What the seams of a service call while a fault is active. */
export class FaultHooks {
  readonly bus: BusFaults;
  readonly disk: DiskFaults;
  readonly https: HttpsFaults;

  constructor(
    readonly faults: ActiveFaults,
    private readonly plain: ServiceContext,
  ) {
    this.bus = new BusFaults(faults, plain);
    this.https = new HttpsFaults(faults, this.bus, plain);
    this.disk = new DiskFaults(faults);
  }

  clockOffset(): Milliseconds {
    return this.faults.of('clock').reduce((sum, { offsetMs }) => sum + offsetMs, 0);
  }

  /** Takes over a follower of a log, beginning with the entry that has just come. */
  follower(first: IteratorResult<LogEntry>, rest: AsyncIterator<LogEntry>, signal: AbortSignal): FaultyFollower {
    return new FaultyFollower(this.faults, this.plain.host.clock, rest, signal, first);
  }
}
