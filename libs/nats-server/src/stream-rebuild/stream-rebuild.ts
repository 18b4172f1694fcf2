import { DiskFullError, FileDisk } from '@orrery/runtime';
import { JetStreamStore, type StoredConfig } from '../server/jet-stream-store.ts';
import { type KnownStream, type MergedStream, mergeCopies, rangeOf, type StreamCopy } from './merge-copies.ts';
import { PrivateServers, type PrivateServersParts, type ServerPlace } from './private-servers.ts';
import type { StreamAdmin } from './stream-admin.ts';

/** For a stream whose configuration is lost, until its producer sets the size again. */
export const bytesMaxDefault = 64 * 1024 ** 2;

export interface StreamRebuildParts extends PrivateServersParts {
  /** All servers of the broker, none of which runs. */
  readonly places: readonly ServerPlace[];
  /** By the name of the stream. */
  readonly known: ReadonlyMap<string, KnownStream>;
  /** A copy that cannot be read is left out. Otherwise it fails the rebuild, because the cause may pass. */
  readonly skipsUnreadable: boolean;
  /** The old data is known to be damaged, and is kept even if every event is restored. */
  readonly keepsOldData?: boolean;
  /** Called before the old data is given up. */
  onRestored(streams: ReadonlyMap<string, MergedStream>): Promise<void>;
}

interface Source {
  readonly folder: string;
  readonly store: JetStreamStore;
}

/** A server's copy of a stream could not be opened or read. */
export class UnreadableCopyError extends Error {
  override readonly name = 'UnreadableCopyError';
  constructor(stream: string, folder: string, cause: unknown) {
    super(`cannot read the stream ${stream} in ${folder}`, { cause });
  }
}

/**
 * Gives a broker new JetStream data that has the events of all its servers, and no registry log. The old data is set aside until every server has the
 * new, so a rebuild that fails or is killed can be repeated. See docs/adr/0048.
 */
export class StreamRebuild {
  private readonly sources: readonly Source[];
  private isIncomplete = false;

  constructor(private readonly parts: StreamRebuildParts) {
    this.sources = parts.places.map(({ folder }) => ({ folder, store: new JetStreamStore(new FileDisk(folder)) }));
  }

  async run(): Promise<void> {
    const { parts, sources } = this;
    for (const { store } of sources) await store.setAside();
    const found = await Promise.all(sources.map(({ store }) => store.setAsideStreams()));
    const restored = new Map<string, MergedStream>();
    const servers = new PrivateServers('nats-rebuild', parts.places, parts);
    try {
      await servers.start();
      for (const stream of new Set([...found.flat(), ...parts.known.keys()])) {
        const holders = sources.filter((_, index) => found[index]?.includes(stream));
        restored.set(stream, await this.restore(stream, holders, servers));
      }
    } finally {
      await servers.stop();
    }
    servers.checkWrites();
    await servers.sync();
    await parts.onRestored(restored);
    for (const source of sources) await this.finish(source);
  }

  private async restore(stream: string, holders: readonly Source[], servers: PrivateServers): Promise<MergedStream> {
    const readers = holders.map((source, index) => {
      const folder = `${source.folder}/jetstream/reader`;
      const server = new PrivateServers(`nats-reader-${index + 1}`, [{ folder }], this.parts);
      return { source, server, disk: new FileDisk(folder, { syncs: false }) };
    });
    try {
      const copies: StreamCopy[] = [];
      for (const { source, server, disk } of readers) {
        const copy = await this.read(stream, source, server, new JetStreamStore(disk)).catch(
          this.unreadable(stream, source),
        );
        if (copy) copies.push(copy);
      }
      const known = this.parts.known.get(stream) ?? { lastSequence: 0 };
      const target = await servers.open(stream, rangeOf(copies, known).first);
      const merged = await mergeCopies(copies, known, target);
      await this.configure(target, holders);
      await servers.untilReplicated(stream, merged.lastSequence);
      this.isIncomplete ||= merged.lost.length > 0;
      return merged;
    } finally {
      for (const { server } of readers) await server.stop();
      for (const { disk } of readers) await disk.remove('');
    }
  }

  /** Last, because limits and short ack waits would disturb the merge. */
  private async configure(target: StreamAdmin, holders: readonly Source[]): Promise<void> {
    const stored = async (consumer?: string): Promise<StoredConfig> =>
      Object.assign(
        {},
        ...(await Promise.all(holders.map(({ store }) => store.setAsideConfig(target.stream, consumer)))),
      );
    await target.limit(this.sources.length, (await stored()).max_bytes ?? bytesMaxDefault);
    const consumers = await Promise.all(holders.map(({ store }) => store.setAsideConsumers(target.stream)));
    for (const name of new Set(consumers.flat())) await target.createConsumer(name, await stored(name));
  }

  /** nats-server reads its own format and checks the checksums. It gets a duplicate, because it truncates what it finds damaged. */
  private async read(
    stream: string,
    source: Source,
    server: PrivateServers,
    duplicate: JetStreamStore,
  ): Promise<StreamCopy> {
    await duplicate.discardAll();
    await source.store.copySetAside(stream, duplicate);
    await server.start();
    const admin = await server.open(stream);
    const { first_seq: first, last_seq: last, bytes, messages } = await admin.state();
    const positions = new Map<string, number>();
    // A consumer whose position is unreadable gets all events again.
    for (const name of await source.store.setAsideConsumers(stream))
      positions.set(name, await admin.createConsumer(name).catch(() => 0));
    server.checkWrites();
    const eventAt = (sequence: number) => admin.eventAt(sequence).catch(this.unreadable(stream, source));
    return { first, last, bytesPerEvent: bytes / (messages || 1), positions, eventAt };
  }

  private unreadable(stream: string, { folder }: Source): (cause: unknown) => undefined {
    return (cause) => {
      if (cause instanceof DiskFullError || this.parts.signal.aborted) throw cause;
      const error = new UnreadableCopyError(stream, folder, cause);
      if (!this.parts.skipsUnreadable) throw error;
      if (!this.isIncomplete) this.parts.host.logger.error('copy of an event stream skipped', { error });
      this.isIncomplete = true;
      return undefined;
    };
  }

  private async finish({ folder, store }: Source): Promise<void> {
    const { clock, logger } = this.parts.host;
    if (!(this.isIncomplete || this.parts.keepsOldData) || !(await store.isSetAside())) return store.discardSetAside();
    logger.error('damaged JetStream data kept', { path: `${folder}/${await store.keepSetAside(clock.now())}` });
  }
}
