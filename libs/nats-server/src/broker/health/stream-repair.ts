import { streamKeyOf } from '@orrery/bus';
import { DiskFullError } from '@orrery/runtime';
import { sequenceOf } from '../../stream-files/message-block.ts';
import { rewriteStream } from '../../stream-files/rewrite-stream.ts';
import { overlaps, type SequenceRanges, without } from '../../stream-files/sequence-ranges.ts';
import {
  type CheckedStream,
  type Findings,
  findingsOf,
  type Inspection,
  mayHaveSkipped,
} from '../../stream-files/stream-check.ts';
import type { StreamFiles } from '../../stream-files/stream-files.ts';
import { type PeerCopy, reportsOf } from './peer-copy.ts';
import type { ServerCopyParts } from './server-copy.ts';

interface StreamRepairParts extends ServerCopyParts {
  readonly stream: string;
  readonly files: StreamFiles;
  readonly checked: CheckedStream | undefined;
  /** What a scrub has found before the server stopped. */
  readonly damageWhileRunning: string | undefined;
  exchangeBlocks(): Promise<void>;
}

/** Checks one stream of a server that does not run. Damaged blocks are replaced with ones that have the intact events of all copies. */
export class StreamRepair {
  constructor(private readonly parts: StreamRepairParts) {}

  /** Returns the state of the copy if it has changed. */
  async run(): Promise<CheckedStream | undefined> {
    const { stream, files, checked, known, damageWhileRunning, peers } = this.parts;
    const scan = await files.scan();
    const hasRunDamaged = damageWhileRunning !== undefined;
    const inspection = { stream, scan, checked, lost: known.losses(stream), hasRunDamaged };
    const findings = findingsOf(inspection);
    const [missing] = findings.missing;
    const proof = findings.damage ?? damageWhileRunning ?? (missing && `event #${missing.from} is missing`);
    const held = proof ? undefined : await firstHeldBy(peers(), stream, findings.doubtful);
    const damage = proof ?? (held ? `it lacks event #${held}` : undefined);
    const rewritten =
      damage === undefined
        ? undefined
        : await this.rewrite(inspection, findings, damage).catch((error: unknown) =>
            // nats-server gets over the write that a full disk has interrupted.
            error instanceof DiskFullError && !proof ? undefined : Promise.reject(error),
          );
    for (const consumer of findings.damagedConsumers) await this.dropPosition(consumer);
    const rewound = await this.rewindPositions(inspection, findings.damagedConsumers);
    if (!rewritten && findings.damagedConsumers.length + rewound.length === 0) return undefined;
    const trusted = Object.entries(checked?.consumers ?? {}).filter(
      ([name]) => !findings.damagedConsumers.includes(name),
    );
    const { first = findings.first, last = scan.last } = rewritten ?? {};
    return { first, last, consumers: Object.fromEntries([...trusted, ...rewound]) };
  }

  private async rewrite(
    inspection: Inspection,
    findings: Findings,
    damage: string,
  ): Promise<{ first: number; last: number }> {
    const { stream, files, checked, known, unit, host, fillsEnd, peers, exchangeBlocks } = this.parts;
    const { scan } = inspection;
    const { store } = unit.server;
    const ends = (await reportsOf(peers())).map((report) => report?.streams[stream]?.last ?? 0);
    const lastMin = Math.max(scan.last, fillsEnd ? (checked?.last ?? 0) : 0);
    const ofPeers = peers().map((peer) => (from: number) => peer.recordsFrom(stream, from).catch(() => []));
    const events = await store.stageRepairedBlocks(stream, (write) =>
      rewriteStream({
        stream,
        from: Math.min(findings.first, known.unacknowledgedLosses(stream)[0]?.from ?? findings.first),
        to: Math.max(lastMin, ...ends),
        lastMin,
        sources: [(from) => files.recordsFrom(from), ...ofPeers],
        write,
      }),
    );
    const last = Math.max(lastMin, events.at(-1)?.to ?? 0);
    const recovered = without(events, scan.events);
    const wasLost = known.losses(stream).some((range) => overlaps(recovered, range));
    if (wasLost || mayHaveSkipped(inspection, recovered)) known.redeliver(stream);
    known.recover(stream, recovered);
    known.lose(stream, without(findings.missing, [...events, { from: last + 1, to: Number.MAX_SAFE_INTEGER }]));
    await known.save();
    await exchangeBlocks();
    host.logger.error('damaged event stream repaired', {
      unit: unit.instance,
      stream: streamKeyOf(stream).name,
      damage,
      recovered,
    });
    return { first: events[0]?.from ?? last + 1, last };
  }

  /**
   * After a power failure, a consumer's position may be on disk without the stream's end, and the consumer would skip the next events. In a cluster, a
   * copy may only be behind the others.
   */
  private async rewindPositions({ scan }: Inspection, dropped: readonly string[]) {
    const { stream, checked, known, unit, host } = this.parts;
    // A stream that has lost events continues after them.
    const end = Math.max(scan.last, checked?.last ?? 0, known.all.get(stream)?.lastSequence ?? 0);
    const rewound: [string, CheckedStream['consumers'][string]][] = [];
    for (const [consumer, position] of unit.server.isClustered ? [] : scan.consumers) {
      if (!position || position.delivered <= end || dropped.includes(consumer)) continue;
      const floor = Math.min(position.floor, end);
      const repaired = { ...position, floor, delivered: floor };
      await unit.server.store.writePosition(stream, consumer, repaired);
      host.logger.warn('consumer position rewound', { stream: streamKeyOf(stream).name, consumer, to: floor });
      rewound.push([consumer, repaired]);
    }
    return rewound;
  }

  /** Its Raft log has the position too. Without one, the consumer gets all events again. */
  private async dropPosition(consumer: string): Promise<void> {
    const { stream, unit, host, folder } = this.parts;
    const path = `${folder}/${await unit.server.store.keepPosition(stream, consumer, host.clock.now())}`;
    host.logger.error('damaged consumer position set aside', { stream: streamKeyOf(stream).name, consumer, path });
  }
}

/** An event of these ranges that a reachable peer has. */
export async function firstHeldBy(
  peers: readonly PeerCopy[],
  stream: string,
  ranges: SequenceRanges,
): Promise<number | undefined> {
  for (const peer of peers) {
    for (let [rest, next] = [ranges, ranges[0]]; next; next = rest[0]) {
      const sequences = (await peer.recordsFrom(stream, next.from).catch(() => [])).map(sequenceOf);
      const found = sequences.find((sequence) => rest.some(({ from, to }) => from <= sequence && sequence <= to));
      if (found) return found;
      rest = without(rest, [{ from: 0, to: sequences.at(-1) ?? Number.MAX_SAFE_INTEGER }]);
    }
  }
  return undefined;
}
