/** JetStream cannot turn the data of a single server into that of a cluster, or back. Users' events are moved, and storage writes the log again. */
import { join } from 'node:path';
import { FileDisk } from '@orrery/runtime';
import { JetStreamStore } from '../../server/jet-stream-store.ts';
import { StreamRebuild, type StreamRebuildParts } from '../../stream-rebuild/stream-rebuild.ts';
import { KnownStreams } from '../health/known-streams.ts';
import type { HostPlacement } from './host-placement.ts';

/** Exists while the data is a cluster member's. JetStream's own files cannot say that: a write error may delete them. */
const markFile = 'clustered';
const standIns = 'stand-ins';

export type MigrationParts = Pick<StreamRebuildParts, 'host' | 'processes' | 'onProcess'> & { readonly folder: string };

/**
 * Before a server starts with peers; it can be repeated. The streams of a single server are rebuilt in a cluster on loopback, with a stand-in under the
 * name of the host that joins. That host's server then starts empty, and catches up.
 */
export async function enterCluster(
  parts: MigrationParts,
  placement: HostPlacement,
  signal: AbortSignal,
): Promise<void> {
  const disk = new FileDisk(parts.folder);
  if (await disk.readFile(markFile)) return;
  const store = new JetStreamStore(disk);
  await disk.remove(standIns);
  await store.setAside();
  if (await store.isSetAside()) await rebuild(parts, placement, signal);
  await disk.remove(standIns);
  await disk.writeFile(markFile, Buffer.from(`${placement.name}\n`));
}

/** Before a server starts alone; it can be repeated. `EventKeeper` rebuilds the streams that are set aside. */
export async function leaveCluster(folder: string): Promise<void> {
  const disk = new FileDisk(folder);
  if (!(await disk.readFile(markFile))) return;
  const store = new JetStreamStore(disk);
  await store.applyRaftLogs();
  await store.setAside();
  await disk.remove(markFile);
}

async function rebuild(parts: MigrationParts, placement: HostPlacement, signal: AbortSignal): Promise<void> {
  const { folder, host } = parts;
  const servers = [placement, ...placement.peers];
  const portOf = (index: number) => (index === 0 ? placement.routePort : placement.standInPort + index - 1);
  const routes = servers.map((_, index) => `127.0.0.1:${portOf(index)}`);
  const password = host.ids.uuid();
  const places = servers.map(({ name }, index) => ({
    folder: index === 0 ? folder : join(folder, standIns, name),
    member: { name, routePort: portOf(index), routes, password },
  }));
  const known = new KnownStreams(new FileDisk(folder), host.logger);
  await known.load();
  host.logger.info('moving the event streams into a NATS cluster');
  await new StreamRebuild({
    ...parts,
    places,
    signal,
    known: known.all,
    skipsUnreadable: false,
    onRestored: (streams) => known.rebuilt(streams),
  }).run();
}
