import { streamKeyOf } from '@orrery/bus';
import { type Disk, FileDisk, type Host, type Milliseconds } from '@orrery/runtime';
import type { EventReplica } from '../../server/jet-stream-report.ts';
import { type DamagedFile, damagedClusterFile } from '../../stream-files/cluster-state.ts';
import { without } from '../../stream-files/sequence-ranges.ts';
import { absentEvents, believedPositions, type CheckedStream } from '../../stream-files/stream-check.ts';
import { StreamFiles, type StreamScan } from '../../stream-files/stream-files.ts';
import type { BrokerUnit } from '../broker-unit.ts';
import { isWorking } from './broker-diagnoser.ts';
import { CheckedStreams } from './checked-streams.ts';
import type { KnownStreams } from './known-streams.ts';
import { type CopyReport, type PeerCopy, reportsOf } from './peer-copy.ts';
import { Stalls } from './stalls.ts';
import { firstHeldBy, StreamRepair } from './stream-repair.ts';

const scrubIntervalMin: Milliseconds = 2_000;
/** Large streams are read less often. */
const scrubBytesPerMs = 4_000;
/** nats-server 2.10 may never fill a replica that has started empty. */
const catchUpStuckAfter: Milliseconds = 15_000;

export interface ServerCopyParts {
  readonly unit: BrokerUnit;
  /** The server's directory. */
  readonly folder: string;
  readonly known: KnownStreams;
  readonly host: Pick<Host, 'clock' | 'logger'>;
  /** No merge follows that would continue a stream after its lost end, so a repair does. */
  readonly fillsEnd: boolean;
  peers(): readonly PeerCopy[];
}

/** Verifies one NATS server's files of the users' events, and repairs them from the other servers' files. See docs/adr/0108. */
export class ServerCopy implements PeerCopy {
  /** A damaged file among its Raft logs and configurations, from the last `prepare`. */
  damagedClusterFile: DamagedFile | undefined;
  private readonly disk: Disk;
  private readonly checked: CheckedStreams;
  private readonly files = new Map<string, StreamFiles>();
  /** By stream: what the last scrub has found. A write that is under way can look like damage once. */
  private suspicions = new Map<string, string>();
  /** By stream: what two scrubs in a row have found. */
  private readonly damaged = new Map<string, string>();
  /** By stream: the last sequence that the discarded data had. */
  private owed: CopyReport['streams'] = {};
  private readonly stalls: Stalls;
  private nextScrubAt: Milliseconds = 0;
  private work: Promise<unknown> = Promise.resolve();
  /** The latest exchange of a stream's blocks, during which the others must not read. */
  private exchange: Promise<void> = Promise.resolve();

  constructor(private readonly parts: ServerCopyParts) {
    this.disk = new FileDisk(parts.folder);
    this.stalls = new Stalls(parts.host.clock);
    this.checked = new CheckedStreams(this.disk, parts.host.logger);
  }

  /** Why the running server needs a restart, which repairs it. */
  get problem(): string | undefined {
    const [[stream, damage] = []] = this.damaged;
    return stream && `its copy of the event stream ${streamKeyOf(stream).name} is damaged: ${damage}`;
  }

  /** Its data is damaged, and not by a write error: then the disk has no room for it. */
  get isWorthKeeping(): boolean {
    return this.damagedClusterFile !== undefined && !this.parts.unit.isSuspect;
  }

  /** While the server does not run: replaces the damaged files of its streams, and checks the rest. */
  prepare(): Promise<void> {
    return this.inTurn(async () => {
      const { store, isClustered } = this.parts.unit.server;
      await this.exchangeBlocks();
      await this.checked.load();
      const streams = await store.eventStreams();
      for (const stream of this.checked.streams.keys())
        if (!streams.includes(stream)) this.checked.streams.delete(stream);
      for (const stream of streams) await this.repair(stream);
      if (this.damaged.size > 0) this.owed = {};
      this.damaged.clear();
      this.suspicions.clear();
      this.damagedClusterFile =
        isClustered && streams.length > 0 ? await damagedClusterFile(this.disk, streams) : undefined;
      await this.checked.save();
    });
  }

  /** While the server does not run, and the others have all its events. Damaged files are kept. */
  discard(): Promise<void> {
    return this.inTurn(async () => {
      const { unit, host, folder } = this.parts;
      const file = this.damagedClusterFile?.path;
      this.owed = (await this.report()).streams;
      if (this.isWorthKeeping) {
        const path = `${folder}/${await unit.server.store.keepAll(host.clock.now())}`;
        host.logger.error('damaged JetStream data replaced', { unit: unit.instance, file, path });
      }
      await unit.server.discardStreams();
      this.damagedClusterFile = undefined;
      await this.checked.load();
    });
  }

  /** Reads the files of the running server, if that is due. */
  async scrubIfDue(): Promise<void> {
    if (this.parts.host.clock.monotonic() < this.nextScrubAt) return;
    this.nextScrubAt = Number.POSITIVE_INFINITY;
    await this.scrub();
  }

  /** Never rejects. */
  scrub(): Promise<void> {
    const { clock, logger } = this.parts.host;
    return this.inTurn(async () => {
      const bytes = await this.scrubStreams().catch((error: unknown) =>
        logger.warn('event files not checked', { error }),
      );
      this.nextScrubAt = clock.monotonic() + Math.max(scrubIntervalMin, (bytes ?? 0) / scrubBytesPerMs);
    });
  }

  async report(): Promise<CopyReport> {
    const { unit } = this.parts;
    const observed = await unit.observe();
    const replicas = observed?.report?.eventReplicas ?? [];
    const streams: Record<string, CopyReport['streams'][string]> = {};
    let isIntact = this.suspicions.size === 0;
    for (const stream of await unit.server.store.eventStreams()) {
      const scan = await this.settled(() => this.filesOf(stream).scan());
      const replica = replicas.find((one) => one.stream === stream);
      streams[stream] = { first: replica?.firstSequence, last: scan.last };
      // The newest events may not have been written yet, and the oldest may have been removed since the probe.
      const range = { from: Math.max(replica?.firstSequence ?? 1, scan.events[0]?.from ?? 1), to: scan.last };
      isIntact &&= !scan.damage && scan.hasBlocks && this.absent(stream, scan, range).length === 0;
    }
    const hasLeaders = observed?.report?.hasMetaLeader === true && replicas.every(({ leader }) => leader !== 'none');
    const isServing = observed !== undefined && isWorking(observed) && hasLeaders;
    return { name: unit.instance, isServing, isIntact, isForgetful: this.damagedClusterFile !== undefined, streams };
  }

  async recordsFrom(stream: string, sequence: number): Promise<readonly Buffer[]> {
    if (!(await this.parts.unit.server.store.eventStreams()).includes(stream)) return [];
    return this.settled(() => this.filesOf(stream).recordsFrom(sequence));
  }

  private async repair(stream: string): Promise<void> {
    const { parts, checked } = this;
    const repair = new StreamRepair({
      ...parts,
      stream,
      files: this.filesOf(stream),
      checked: checked.streams.get(stream),
      damageWhileRunning: this.damaged.get(stream),
      exchangeBlocks: () => this.exchangeBlocks(),
    });
    const repaired = await repair.run();
    if (repaired) checked.streams.set(stream, repaired);
  }

  /** Returns how many bytes it has read. */
  private async scrubStreams(): Promise<number> {
    const { unit } = this.parts;
    const observed = (await unit.server.hasEventStreams()) ? await unit.observe() : undefined;
    if (!observed || !isWorking(observed)) return 0;
    const suspicions = new Map<string, string>();
    const lasts = this.stalls.nextRound();
    let bytes = 0;
    for (const replica of observed.report?.eventReplicas ?? []) {
      const { stream } = replica;
      const scan = await this.filesOf(stream).scan();
      const checked = this.checked.streams.get(stream);
      const suspicion = await this.suspicionOf(replica, scan, checked);
      if (unit.server.processId !== observed.processId) return 0;
      bytes += scan.bytes;
      if (suspicion) suspicions.set(stream, suspicion);
      if (suspicion && suspicion === this.suspicions.get(stream)) this.damaged.set(stream, suspicion);
      const isBehind = observed.report?.hasMetaLeader && replica.lastSequence < (this.owed[stream]?.last ?? 0);
      if (isBehind && lasts(stream, `${observed.processId} at ${replica.lastSequence}`, catchUpStuckAfter))
        this.damaged.set(stream, 'it does not catch up');
      if (suspicion || this.damaged.has(stream)) continue;
      // Otherwise a power failure would look like a shortened file, although the Raft log has the rest.
      await unit.server.syncStream(stream);
      const first = Math.max(1, replica.firstSequence ?? 1);
      this.checked.streams.set(stream, { first, last: scan.last, consumers: believedPositions(scan, checked) });
    }
    this.suspicions = suspicions;
    await this.checked.save();
    return bytes;
  }

  private async suspicionOf(
    replica: EventReplica,
    scan: StreamScan,
    checked: CheckedStream | undefined,
  ): Promise<string | undefined> {
    const { stream, firstSequence = 1, lastSequence } = replica;
    const { known, peers } = this.parts;
    if (scan.damage) return scan.damage;
    const from = Math.max(1, firstSequence);
    const [absent] = this.absent(stream, scan, { from, to: Math.max(lastSequence, checked?.last ?? 0) });
    if (absent) return `event #${absent.from} is unreadable`;
    const lost = without(known.unacknowledgedLosses(stream), scan.events);
    const found = await firstHeldBy(peers(), stream, lost);
    if (found) return `it lacks event #${found}`;
    // nats-server moves a stream's beginning past a block that has vanished. A purge would have reached the other copies too.
    if (from <= (checked?.first ?? 1)) return undefined;
    const others = (await reportsOf(peers())).flatMap((report) => report?.streams[stream] ?? []);
    const isBehindOthers = others.some(({ first = from, last }) => 0 < first && first < from && last >= lastSequence);
    return isBehindOthers ? `it lacks the events before #${from}` : undefined;
  }

  private absent(stream: string, scan: StreamScan, range: { from: number; to: number }) {
    return without(absentEvents(stream, scan, range), this.parts.known.losses(stream));
  }

  private exchangeBlocks(): Promise<void> {
    const { unit, host, folder } = this.parts;
    const exchange = unit.server.store.useRepairedBlocks(host.clock.now()).then((kept) => {
      for (const files of this.files.values()) files.forget();
      if (kept) host.logger.error('damaged JetStream data kept', { path: `${folder}/${kept}` });
    });
    this.exchange = exchange.catch(() => undefined);
    return exchange;
  }

  private async settled<T>(read: () => Promise<T>): Promise<T> {
    for (;;) {
      const { exchange } = this;
      await exchange;
      const result = await read();
      if (exchange === this.exchange) return result;
    }
  }

  private filesOf(stream: string): StreamFiles {
    return this.files.getOrInsertComputed(stream, () => new StreamFiles(this.disk, stream));
  }

  private inTurn(step: () => Promise<void>): Promise<void> {
    const result = this.work.then(step);
    this.work = result.catch(() => undefined);
    return result;
  }
}
