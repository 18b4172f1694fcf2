import type { Disk } from '@orrery/runtime';
import { BlockDirectory, listStored, readStoredFile } from './block-directory.ts';
import { checksumFor } from './highway-hash.ts';
import { live, metaGroup, raftGroups, streamPath } from './store-paths.ts';

export interface DamagedFile {
  /** In the server's directory. */
  readonly path: string;
  /** It is a Raft log whose last entry is incomplete, as also a full disk or a power failure leaves it. No file is damaged in another way. */
  readonly isTorn: boolean;
}

/**
 * A damaged or missing file among the Raft logs and configurations of a server that does not run. With one, it may have forgotten what it has
 * acknowledged to its cluster.
 */
export async function damagedClusterFile(disk: Disk, streams: readonly string[]): Promise<DamagedFile | undefined> {
  const paths: (string | undefined)[] = [];
  const logs: (DamagedFile | undefined)[] = [];
  for (const group of new Set([metaGroup, ...(await listStored(disk, raftGroups))])) {
    paths.push(await damagedConfiguration(disk, `${raftGroups}/${group}`, group), await damagedSnapshot(disk, group));
    logs.push(await damagedLog(disk, group));
  }
  for (const stream of streams) {
    const path = streamPath(live, stream);
    paths.push(await damagedConfiguration(disk, path, stream));
    for (const consumer of await listStored(disk, `${path}/obs`))
      paths.push(await damagedConfiguration(disk, `${path}/obs/${consumer}`, `${stream}/${consumer}`));
  }
  const path = paths.find(Boolean);
  return path ? { path, isTorn: false } : (logs.find((log) => log && !log.isTorn) ?? logs.find(Boolean));
}

async function damagedConfiguration(disk: Disk, path: string, name: string): Promise<string | undefined> {
  const sum = Buffer.alloc(8);
  sum.writeBigUInt64LE(checksumFor(name)(await readStoredFile(disk, `${path}/meta.inf`)));
  return String(await readStoredFile(disk, `${path}/meta.sum`)) === sum.toString('hex')
    ? undefined
    : `${path}/meta.inf`;
}

async function damagedSnapshot(disk: Disk, group: string): Promise<string | undefined> {
  for (const path of await snapshotsOf(disk, group)) {
    const data = await readStoredFile(disk, path);
    if (data.length < 8 || checksumFor(group)(data.subarray(0, -8)) !== data.readBigUInt64LE(data.length - 8))
      return path;
  }
  return undefined;
}

async function damagedLog(disk: Disk, group: string): Promise<DamagedFile | undefined> {
  const blocks = new BlockDirectory(disk, `${raftGroups}/${group}/msgs`, group);
  const numbers = await blocks.numbers();
  let hasBeginning = false;
  for (const block of numbers) {
    const { damagedAt, interruption, records } = await blocks.read(block);
    if (damagedAt !== undefined)
      return { path: `${blocks.path}/${block}.blk`, isTorn: interruption !== undefined && block === numbers.at(-1) };
    hasBeginning ||= records[0]?.sequence === 1;
  }
  if (numbers.length === 0) return { path: blocks.path, isTorn: false };
  // Other groups have their state in the stream's files too.
  const lacksSnapshot = group === metaGroup && !hasBeginning && (await snapshotsOf(disk, group)).length === 0;
  return lacksSnapshot ? { path: `${raftGroups}/${group}/snapshots`, isTorn: false } : undefined;
}

async function snapshotsOf(disk: Disk, group: string): Promise<string[]> {
  const path = `${raftGroups}/${group}/snapshots`;
  return (await listStored(disk, path))
    .filter((name) => /^snap\.\d+\.\d+$/.test(name))
    .map((name) => `${path}/${name}`);
}
