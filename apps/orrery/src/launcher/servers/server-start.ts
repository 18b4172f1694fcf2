import { type ClusterCertificates, type ClusterSpec, checkModes, UsageError } from '@orrery/cluster';
import type { Processes } from '@orrery/runtime';
import { removalCommand } from '../../data-directory/cluster-entries.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { ownServer, type ServerNote } from '../../data-directory/server-list.ts';
import { natsProblem } from './membership-rules.ts';
import { newestList } from './server-requests.ts';

/** Before a server of a cluster that has had several starts: its note, as the others know it. Throws `UsageError` if it must not start. */
export async function checkedNote(
  root: string,
  stored: ServerNote,
  spec: ClusterSpec,
  certificates: ClusterCertificates,
  processes: Processes,
): Promise<ServerNote> {
  const note = { ...stored, list: await newestList(stored, certificates) };
  if (note.list !== stored.list) await updateRecord(root, { server: note });
  const own = ownServer(note);
  if (!own)
    throw new UsageError(
      `this server was removed from its cluster; to join again, first delete its data with ${removalCommand(root)}`,
    );
  checkModes(spec, ['server']);
  const [address] = spec.nodeIps ?? [];
  const { list } = note;
  if (address && address !== own.address && list.servers.length === 1) {
    const moved = { ...note, list: { ...list, generation: list.generation + 1, servers: [{ ...own, address }] } };
    await updateRecord(root, { server: moved });
    return moved;
  }
  if (address !== own.address)
    throw new UsageError(
      `this server needs --node-ip ${own.address}; for another address, remove it with orrery host remove and join again`,
    );
  if (list.servers.length === 1) return note;
  const { port } = readRecord(root).resolved ?? spec;
  if (port !== spec.port) throw new UsageError(`all servers of this cluster need --port ${port}`);
  const problem = natsProblem((await processes.run('nats-server', ['--version'])).stdout, 'this host');
  if (problem) throw new UsageError(problem);
  return note;
}
