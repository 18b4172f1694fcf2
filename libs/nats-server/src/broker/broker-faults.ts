import { type Fault, Request, Response } from '@orrery/proto/chaos';
import { CommandNotFoundError, type Host, type Milliseconds, type Processes, sleepOrStop } from '@orrery/runtime';
import {
  type ActiveFault,
  ActiveFaults,
  type DataCopy,
  DiskCorruption,
  FaultEffects,
  faultLimits,
  OrderRefusedError,
  type Revert,
} from '@orrery/service';
import type { BrokerUnit } from './broker-unit.ts';

const cpuPeriod: Milliseconds = 100;
/** A pause is repeated so often, for a process that has been restarted meanwhile. */
const pausePeriod: Milliseconds = 1_000;

/** Carries out the chaos orders for one NATS server, which has no fault hooks of its own. Needs no root. */
export class BrokerFaults {
  private readonly faults: ActiveFaults;
  private readonly effects: FaultEffects;
  private readonly corruption: DiskCorruption;

  constructor(
    private readonly unit: BrokerUnit,
    copy: DataCopy,
    private readonly hasPeers: boolean,
    private readonly host: Host,
    private readonly processes: Processes,
  ) {
    const logger = host.logger.child({ instance: unit.instance });
    this.faults = new ActiveFaults({ ...host, logger }, () => undefined);
    this.effects = new FaultEffects(this.faults, logger);
    this.corruption = new DiskCorruption(copy, this.effects, logger);
  }

  /** Takes an `orrery.chaos.v1.Request`. Throws `OrderRefusedError`. */
  async respond(data: Uint8Array): Promise<Uint8Array | undefined> {
    const { order } = Request.decode(data);
    // As a service that is down: a crash loop counts no strike.
    if (order?.$case === 'kill' && this.unit.server.processId === undefined) return undefined;
    if (order?.$case === 'kill') await this.unit.kill();
    if (order?.$case === 'begin') await this.begin(order.value);
    const damage = order?.$case === 'corrupt' ? await this.corruption.corrupt(order.value) : undefined;
    const faults = order?.$case === 'end' ? await this.effects.end(order.value.idPrefix) : this.faults.states();
    return Response.encode({ faults, containersKilled: 0, damage }).finish();
  }

  async close(): Promise<void> {
    await this.effects.end('');
  }

  private begin(order: Fault): Promise<void> {
    const isCorruption = order.kind === 'disk-corrupt';
    if (this.faults.size > 0 && !(isCorruption && this.faults.has(order.id)))
      throw new OrderRefusedError('a NATS server takes one fault at a time');
    if (isCorruption) return this.corruption.begin(order);
    return this.effects.begin(
      { ...order, durationMs: Math.min(order.durationMs, faultLimits.durationMax) },
      async (fault) => {
        const revert = await this.inject(fault);
        fault.strikes += 1;
        return revert;
      },
    );
  }

  private async inject(fault: ActiveFault): Promise<Revert> {
    const { kind, rate, inbound, outbound } = fault;
    if (kind === 'pause') return this.stall(fault.ended.signal, 1, pausePeriod);
    if (kind === 'cpu') return this.stall(fault.ended.signal, rate, cpuPeriod);
    if (kind === 'disk-full' && rate === 1) return this.fillDisk();
    if (kind === 'cut' && inbound && outbound) return this.isolate();
    throw new OrderRefusedError(
      'NATS takes kill, crash-loop, pause, cpu, disk-corrupt, and without rate or direction cut and disk-full',
    );
  }

  private stall(signal: AbortSignal, share: number, period: Milliseconds): Revert {
    const { server } = this.unit;
    const cycle = async (): Promise<void> => {
      while (!signal.aborted) {
        server.signal('SIGSTOP');
        await sleepOrStop(this.host.timers, share * period, signal);
        if (share < 1) server.signal('SIGCONT');
        await sleepOrStop(this.host.timers, (1 - share) * period, signal);
      }
      server.signal('SIGCONT');
    };
    const cycling = cycle();
    return () => cycling;
  }

  private async isolate(): Promise<Revert> {
    if (!this.hasPeers)
      throw new OrderRefusedError('cut partitions the servers of --topology ha; for a single one, use pause');
    await this.unit.server.isolate(true);
    return () => this.unit.server.isolate(false);
  }

  /** With a file size limit of 0 every write fails. The supervisor starts no other process meanwhile, as on a full disk. */
  private async fillDisk(): Promise<Revert> {
    const { unit } = this;
    const { processId } = unit.server;
    const limit = async (bytes: string): Promise<void> => {
      if (processId === undefined || unit.server.processId !== processId) return;
      await this.processes.run('prlimit', [`--pid=${processId}`, `--fsize=${bytes}:`]);
    };
    await limit('0').catch((error: unknown) => {
      throw error instanceof CommandNotFoundError
        ? new OrderRefusedError("disk-full needs util-linux's prlimit")
        : error;
    });
    unit.isDiskFull = true;
    return async () => {
      unit.isDiskFull = false;
      await limit('unlimited');
    };
  }
}
