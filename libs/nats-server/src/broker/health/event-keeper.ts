import { DiskFullError, invariant, type Milliseconds } from '@orrery/runtime';
import { StreamRebuild, type StreamRebuildParts, UnreadableCopyError } from '../../stream-rebuild/stream-rebuild.ts';
import type { BrokerUnit, StartRequest } from '../broker-unit.ts';
import type { EventStreamDiagnosis } from './event-stream-diagnoser.ts';
import type { KnownStreams } from './known-streams.ts';
import { planStart } from './plan-start.ts';
import type { ServerCopy } from './server-copy.ts';

const probeInterval: Milliseconds = 500;
/** After so many failed starts in a row, the event streams count as the cause. */
const failedStartsMax = 4;
/** A copy is given up when so many rebuilds in a row could not read it. */
const failedReadsMax = 2;

export interface EventKeeperParts extends Pick<StreamRebuildParts, 'places' | 'host' | 'processes' | 'onProcess'> {
  readonly units: readonly BrokerUnit[];
  readonly known: KnownStreams;
  /** By the name of the server. */
  readonly copies: ReadonlyMap<string, ServerCopy>;
  probe(): Promise<EventStreamDiagnosis>;
}

/** Every start of a NATS server passes here, so that no repair deletes the last copy of a user's events. See docs/adr/0048. */
export class EventKeeper {
  private readonly stopping = new AbortController();
  private readonly starts = new Set<Promise<void>>();
  private rebuilding: Promise<void> | undefined;

  constructor(private readonly parts: EventKeeperParts) {}

  get isRebuilding(): boolean {
    return this.rebuilding !== undefined;
  }

  /** The next launcher finishes an interrupted rebuild. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.allSettled([this.rebuilding]);
  }

  /** The event streams on any server's disk. */
  async storedStreams(): Promise<string[]> {
    return (await Promise.all(this.parts.units.map(({ server }) => server.store.eventStreams()))).flat();
  }

  async hasEvents(): Promise<boolean> {
    return this.parts.known.all.size > 0 || (await this.storedStreams()).length > 0 || this.isSetAside();
  }

  /** A server whose disk is full, which a rebuild has to wait for. */
  async fullUnit(): Promise<BrokerUnit | undefined> {
    for (const unit of this.parts.units) if (!(await unit.hasRoom())) return unit;
    return undefined;
  }

  /** Starts the server once its data is safe to start on. Returns without that if the unit is stopped meanwhile. */
  async admit(unit: BrokerUnit, request: StartRequest): Promise<void> {
    const { clock, timers } = this.parts.host;
    const since = clock.monotonic();
    const copy = this.copyOf(unit);
    if (!this.rebuilding) await this.beforeRebuild(this.prepare(unit));
    for (let round = 0; unit.isWanted; round++) {
      // The second probe shows whether the others have what the first one has seen.
      const step = this.rebuilding ? 'rebuild' : await this.plan(unit, round > 1, clock.monotonic() - since);
      if (step === 'rebuild' || this.rebuilding) {
        request.onWait('the event streams are being rebuilt');
        await this.rebuild(`${unit.instance} has no healthy copy to start from`);
      } else if (step === 'wait') {
        const isFull = !(await unit.hasRoom());
        request.onWait(isFull ? 'the disk is full' : 'waiting for healthy copies of the event streams');
        await timers.sleep(probeInterval);
      } else {
        if (step === 'keep') copy.damagedClusterFile = undefined;
        return this.beforeRebuild(step === 'discard' ? copy.discard().then(request.start) : request.start());
      }
    }
  }

  /** Restarts all servers on new data with the events of all their copies. Throws `DiskFullError` while one lacks room. */
  rebuild(reason: string): Promise<void> {
    this.rebuilding ??= this.rebuildAll(reason).finally(() => {
      this.rebuilding = undefined;
    });
    return this.rebuilding;
  }

  /** A rebuild that begins meanwhile waits for the work. */
  private beforeRebuild(work: Promise<void>): Promise<void> {
    const tracked = work.finally(() => this.starts.delete(tracked));
    this.starts.add(tracked);
    return tracked;
  }

  /** After an interrupted rebuild, the live data is no copy. */
  private async prepare(unit: BrokerUnit): Promise<void> {
    if (!(await this.isSetAside())) await this.copyOf(unit).prepare();
  }

  private copyOf({ instance }: BrokerUnit): ServerCopy {
    const copy = this.parts.copies.get(instance);
    invariant(copy !== undefined, `${instance} has a copy of the streams`);
    return copy;
  }

  /** After a write error, or on several servers at once, an incomplete Raft log counts as an interrupted write. A merge would not read the rest of it. */
  private async hasClusterState(unit: BrokerUnit): Promise<boolean> {
    const damage = this.copyOf(unit).damagedClusterFile;
    const isWidespread = this.parts.units.filter((one) => this.copyOf(one).damagedClusterFile).length > 1;
    const isInterrupted = damage?.isTorn && (unit.isSuspect || isWidespread);
    return (!damage || isInterrupted === true) && (await unit.server.store.hasClusterState());
  }

  private async plan(
    unit: BrokerUnit,
    trustsProbe: boolean,
    waitedMs: Milliseconds,
  ): Promise<ReturnType<typeof planStart>> {
    const { units, known, probe } = this.parts;
    const { isSuspect } = unit;
    const stored = await this.storedStreams();
    const isOneGone = [...known.all.keys()].some((stream) => !stored.includes(stream));
    if (isOneGone || (await this.isSetAside())) return 'rebuild';
    if (stored.length > 0 && units.filter((one) => one.failedStarts >= failedStartsMax).length > units.length / 2)
      return 'rebuild';
    if (stored.length === 0 || units.length === 1) return isSuspect ? 'discard' : 'keep';
    const { healthyCopies, working } = await probe();
    const peers = units
      .filter((peer) => peer !== unit)
      .map(async (peer) => ({
        hasClusterState: await this.hasClusterState(peer),
        isWorking: working.includes(peer.instance),
        hasHealthyCopy:
          trustsProbe && healthyCopies.includes(peer.instance) && (await this.copyOf(peer).report()).isIntact,
      }));
    const hasClusterState = await this.hasClusterState(unit);
    return planStart({ isSuspect, hasClusterState, peers: await Promise.all(peers), waitedMs });
  }

  private async rebuildAll(reason: string): Promise<void> {
    const { units, host } = this.parts;
    this.stopping.signal.throwIfAborted();
    const full = await this.fullUnit();
    if (full) throw new DiskFullError(`the JetStream data of ${full.instance}`);
    host.logger.warn('rebuilding the event streams', { reason });
    await Promise.allSettled(this.starts);
    await Promise.all(units.map((unit) => unit.restart()));
    for (const unit of units) await this.prepare(unit);
    await this.restoreStreams(units.some((unit) => this.copyOf(unit).isWorthKeeping));
    for (const unit of units) {
      unit.trustData();
      await this.prepare(unit);
    }
    host.logger.info('event streams rebuilt');
  }

  private async restoreStreams(keepsOldData: boolean): Promise<void> {
    const { known, host } = this.parts;
    for (let failedReads = 0; ; failedReads++) {
      try {
        return await new StreamRebuild({
          ...this.parts,
          signal: this.stopping.signal,
          known: known.all,
          keepsOldData,
          skipsUnreadable: failedReads >= failedReadsMax,
          onRestored: (streams) => known.rebuilt(streams),
        }).run();
      } catch (error) {
        if (!(error instanceof UnreadableCopyError)) throw error;
        host.logger.warn('event streams not rebuilt', { error });
      }
    }
  }

  private async isSetAside(): Promise<boolean> {
    return (await Promise.all(this.parts.units.map(({ server }) => server.store.isSetAside()))).includes(true);
  }
}
