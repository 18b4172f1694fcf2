import { type ClusterCertificates, type ClusterSpec, checkModes, nodeNames, UsageError } from '@orrery/cluster';
import type { Processes } from '@orrery/runtime';
import { removalCommand } from '../../data-directory/cluster-entries.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { ownServer, type ServerNote } from '../../data-directory/server-list.ts';
import { newestOf, successorOf } from './cluster-identity.ts';
import { natsProblem } from './membership-rules.ts';
import { otherLists } from './server-requests.ts';

/** Before a server of a cluster that has had several starts: its note, as the others know it. Throws `UsageError` if it must not start. */
export async function checkedNote(
  root: string,
  stored: ServerNote,
  spec: ClusterSpec,
  certificates: ClusterCertificates,
  processes: Processes,
): Promise<ServerNote> {
  const others = await otherLists(stored, certificates);
  const note = { ...stored, list: newestOf(stored.list, others) };
  if (note.list !== stored.list) await updateRecord(root, { server: note });
  const own = ownServer(note);
  // Release 0.4.0 took the list of a restored copy, which has never had this server's number.
  if (note.number > note.list.lastNumber)
    throw new UsageError(
      `this server has taken its list of servers from a restored copy of its cluster. ${root} may have the only copy of some writes, so keep it; to join again, choose another directory with --data`,
    );
  if (!own)
    throw new UsageError(
      `this server was removed from its cluster; to join again, first delete its data with ${removalCommand(root)}`,
    );
  const [survivor] = successorOf(note.list, others)?.servers ?? [];
  if (survivor)
    throw new UsageError(
      `this server was removed by orrery host reset-quorum, and ${survivor.node} runs a new cluster. ${root} may have writes that the new one lacks, so keep it; to join, choose another directory with --data. ` +
        'If the reset was a mistake, run orrery down on the servers of the new cluster, and start this one again',
    );
  checkModes(spec, ['server']);
  const [name] = nodeNames(1, spec.nodeNames);
  if (own.joinId && name !== own.node)
    throw new UsageError(`this server is ${own.node}, and cannot start as ${name}; it needs --node-names ${own.node}`);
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
