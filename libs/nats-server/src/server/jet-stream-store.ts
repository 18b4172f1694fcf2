import { basename } from 'node:path';
import { isEventStream } from '@orrery/bus';
import { type Disk, formatTime } from '@orrery/runtime';
import { applyRaftLogs } from '../stream-files/apply-raft-logs.ts';
import { listStored } from '../stream-files/block-directory.ts';
import { blocksPath, live, metaGroup, raftGroups, streamPath } from '../stream-files/store-paths.ts';
import { type ConsumerPosition, encodeConsumerPosition } from '../stream-files/unchecked-files.ts';

/** Like the live data, all below `jetstream`, which may be a mount point: a rename there needs no free space. */
const setAside = 'jetstream/set-aside';
const removed = 'jetstream/removed';
/** New blocks while they are written, and by stream once they are complete. */
const [repairing, repaired] = ['jetstream/repairing', 'jetstream/repaired'];

/** The launcher's record of the live data, in the server's directory. */
export const checkedEventsFile = 'checked-events';

/** What we use of the configuration that nats-server stores with a stream or a consumer. Empty where it is unreadable. */
export interface StoredConfig {
  readonly max_bytes?: number;
  readonly ack_wait?: number;
  readonly max_ack_pending?: number;
}

/** The files of one nats-server's JetStream. Change them only while it is not running. */
export class JetStreamStore {
  /** `disk`: the server's directory. */
  constructor(private readonly disk: Disk) {}

  /** Names of its streams of users' events. */
  eventStreams(): Promise<string[]> {
    return this.eventStreamsIn(live);
  }

  /** It knows which streams its cluster has. nats-server before 2.12.9 deletes that after a write error. */
  async hasClusterState(): Promise<boolean> {
    return (await this.list(`${raftGroups}/${metaGroup}`)).includes('meta.inf');
  }

  /** What its streams may grow to. */
  async reservedBytes(): Promise<number> {
    let sum = 0;
    for (const stream of await this.list(streamPath(live)))
      sum += Math.max(0, (await this.configOf(live, stream)).max_bytes ?? 0);
    return sum;
  }

  async discardAll(): Promise<void> {
    await this.disk.remove(checkedEventsFile);
    await this.remove(live);
  }

  /** Leaves the server without data. Returns the new path of that, which nothing deletes. */
  async keepAll(time: number): Promise<string> {
    const path = await this.newDamagedPath(time);
    await this.disk.rename(live, path);
    return path;
  }

  /** Takes a consumer's position away. Returns the new path of that file, which nothing deletes. */
  async keepPosition(stream: string, consumer: string, time: number): Promise<string> {
    const file = `obs/${consumer}/o.dat`;
    const path = `${streamPath(await this.newDamagedPath(time), stream)}/${file}`;
    await this.disk.rename(`${streamPath(live, stream)}/${file}`, path);
    return path;
  }

  /** The consumer continues after `floor`. */
  writePosition(stream: string, consumer: string, position: ConsumerPosition): Promise<void> {
    return this.disk.writeFile(`${streamPath(live, stream)}/obs/${consumer}/o.dat`, encodeConsumerPosition(position));
  }

  /** Before a cluster's data is set aside for good, since a rebuild does not read Raft logs. */
  async applyRaftLogs(): Promise<void> {
    for (const stream of await this.eventStreams()) await applyRaftLogs(this.disk, stream);
  }

  /** `fill` writes all blocks of a stream, for `useRepairedBlocks`. */
  async stageRepairedBlocks<T>(
    stream: string,
    fill: (write: (block: number, data: Uint8Array) => Promise<void>) => Promise<T>,
  ): Promise<T> {
    await this.disk.remove(repairing);
    try {
      const result = await fill((block, data) => this.disk.writeFile(`${repairing}/${block}.blk`, data));
      await this.disk.rename(repairing, `${repaired}/${stream}`);
      return result;
    } finally {
      await this.disk.remove(repairing);
    }
  }

  /** Also finishes an interrupted call. nats-server writes new indexes. Returns where the former blocks are kept, if there were any. */
  async useRepairedBlocks(time: number): Promise<string | undefined> {
    let kept: string | undefined;
    for (const stream of await this.list(repaired)) {
      if ((await this.list(streamPath(live, stream))).includes('msgs')) {
        kept ??= await this.newDamagedPath(time);
        await this.disk.rename(blocksPath(stream), `${streamPath(kept, stream)}/msgs`);
      }
      await this.disk.rename(`${repaired}/${stream}`, blocksPath(stream));
    }
    if ((await this.list('jetstream')).includes(basename(repaired))) await this.disk.remove(repaired);
    return kept;
  }

  discardRegistryLog(): Promise<void> {
    return this.discardRegistryLogIn(live);
  }

  /** A rebuild has begun, and has not finished. */
  async isSetAside(): Promise<boolean> {
    return (await this.list(setAside)).length > 0;
  }

  /** Leaves the server without data. What an interrupted rebuild has set aside stays, and what that has restored goes. */
  async setAside(): Promise<void> {
    if (!(await this.isSetAside()) && (await this.eventStreams()).length > 0) await this.disk.rename(live, setAside);
    await this.discardAll();
    await this.discardRegistryLogIn(setAside);
  }

  setAsideStreams(): Promise<string[]> {
    return this.eventStreamsIn(setAside);
  }

  setAsideConfig(stream: string, consumer?: string): Promise<StoredConfig> {
    return this.configOf(setAside, consumer ? `${stream}/obs/${consumer}` : stream);
  }

  setAsideConsumers(stream: string): Promise<string[]> {
    return this.list(`${streamPath(setAside, stream)}/obs`);
  }

  /**
   * Copies the messages and the consumers' positions of a stream that is set aside. Without their configurations, a server takes them over when the
   * stream and its consumers are created, also outside their cluster.
   */
  async copySetAside(stream: string, target: JetStreamStore): Promise<void> {
    const from = streamPath(setAside, stream);
    const blocks = (await this.list(`${from}/msgs`)).map((name) => `msgs/${name}`);
    const positions = (await this.setAsideConsumers(stream)).map((name) => `obs/${name}/o.dat`);
    for (const file of [...blocks, ...positions]) {
      const data = await this.disk.readFile(`${from}/${file}`);
      if (data?.length) await target.disk.writeFile(`${streamPath(live, stream)}/${file}`, data);
    }
  }

  discardSetAside(): Promise<void> {
    return this.remove(setAside);
  }

  /** Returns its new path, which nothing deletes. */
  async keepSetAside(time: number): Promise<string> {
    const path = await this.newDamagedPath(time);
    await this.disk.rename(setAside, path);
    return path;
  }

  private async newDamagedPath(time: number): Promise<string> {
    const name = `damaged-${formatTime(time).replaceAll(':', '')}`;
    const taken = await this.list('jetstream');
    let unused = name;
    for (let number = 2; taken.includes(unused); number++) unused = `${name}-${number}`;
    return `jetstream/${unused}`;
  }

  private list(path: string): Promise<string[]> {
    return listStored(this.disk, path);
  }

  private async eventStreamsIn(root: string): Promise<string[]> {
    // nats-server renames a stream to a hidden name before it deletes it.
    return (await this.list(streamPath(root))).filter((name) => isEventStream(name) && !name.startsWith('.'));
  }

  private async discardRegistryLogIn(root: string): Promise<void> {
    for (const stream of await this.list(streamPath(root)))
      if (!isEventStream(stream)) await this.disk.remove(streamPath(root, stream));
  }

  private async configOf(root: string, stream: string): Promise<StoredConfig> {
    try {
      return {
        ...JSON.parse(new TextDecoder().decode(await this.disk.readFile(`${streamPath(root, stream)}/meta.inf`))),
      };
    } catch {
      return {};
    }
  }

  /** A crash must not leave a part of it, which would pass for a copy. */
  private async remove(path: string): Promise<void> {
    await this.disk.remove(removed);
    if ((await this.list('jetstream')).includes(basename(path))) await this.disk.rename(path, removed);
    await this.disk.remove(removed);
  }
}
