import { UsageError } from '@orrery/cluster/basics';
import { closeServer } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { wholeNumber } from '../../command-line/option-values.ts';
import { servePages } from '../../launcher/scrapes/page-server.driver.ts';
import { scrapeNats } from '../../launcher/scrapes/scrape-nats.driver.ts';

/** For a deployment, which has no launcher. It connects only to the servers that its command line names. */
export async function exportNats({ operands: [port = '', ...addresses], terminal }: Call): Promise<void> {
  const servers = new Map(addresses.map(serverAt).map((server) => [`/metrics/${server.host}`, server]));
  const listener = await servePages({ port: wholeNumber('port', port, 1, 65_535) }, async (path, { signal }) => {
    const server = servers.get(path);
    return server && scrapeNats(`http://${server.host}:${server.port}`, signal);
  });
  const stopped = new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  terminal.note(`serving ${[...servers.keys()].join(', ')} on port ${port}`);
  await stopped;
  await closeServer(listener);
}

function serverAt(address: string): { host: string; port: number } {
  const [, host, port] = /^([\w.-]+):(\d+)$/.exec(address) ?? [];
  if (host === undefined) throw new UsageError(`a NATS server is HOST:PORT, not "${address}"`);
  return { host, port: Number(port) };
}
