/** Both sides of `/event-copy[/STREAM/SEQUENCE]`, through which servers repair their event streams without NATS. */
import type { ClusterLauncher, CopyReport, PeerCopy } from '@orrery/cluster';
import type { Milliseconds } from '@orrery/runtime';
import { type AdminTarget, askAdmin } from '../../channels/admin/admin-socket.driver.ts';

/** A report reads all of the server's events. */
const timeout: Milliseconds = 30_000;

/** `launcher` is called for each request, since certificates are renewed. */
export function remoteCopy(launcher: () => AdminTarget): PeerCopy {
  return {
    report: () => askAdmin(launcher(), ['event-copy'], timeout) as Promise<CopyReport>,
    recordsFrom: async (stream, sequence) => {
      const records = (await askAdmin(launcher(), ['event-copy', stream, `${sequence}`], timeout)) as string[];
      return records.map((record) => Buffer.from(record, 'base64'));
    },
  };
}

export async function serveCopy(
  launcher: ClusterLauncher,
  stream?: string,
  sequence?: string,
): Promise<CopyReport | string[]> {
  const [copy] = launcher.storedEvents?.copies.values() ?? [];
  if (!copy) throw new Error('this host has no NATS server');
  if (!stream) return copy.report();
  return (await copy.recordsFrom(stream, Number(sequence))).map((record) => record.toString('base64'));
}
