import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Duplex } from 'node:stream';
import { json } from 'node:stream/consumers';
import { UsageError } from '@orrery/cluster/basics';
import type { RelayRequest, RelayResponse } from '../../channels/container-link/link-requests.ts';
import { connectToLoopback } from '../../channels/rootless/host-loopback.driver.ts';
import { onHost } from '../../channels/rootless/host-requests.driver.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import type { HostPorts } from './host-ports.driver.ts';

/** Responds to the cluster's processes: see `RelayRequest`. Their connections come as its `connection` events. */
export function relayServer(root: string, ports: HostPorts): Server {
  const respond = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const request = (await json(incoming)) as RelayRequest;
    if (request.kind === 'fork') return void outgoing.end(line(await fork(root, request.args)));
    const { address, port, to } = request;
    const opened = await (typeof to === 'number' ? ports.openUdp(address, port, to) : ports.open(address, port, to));
    if (outgoing.destroyed) return opened.close();
    outgoing.once('close', opened.close).write(line({ port: opened.port }));
  };
  return createServer((incoming, outgoing) => {
    respond(incoming, outgoing).catch(({ message, code }: NodeJS.ErrnoException) =>
      outgoing.end(line({ error: { message, code } })),
    );
  }).on('connect', connectToLoopback);
}

/** An HTTP server writes batches with strings and an empty chunk, which Node's HTTP/2 streams send garbled. They get single buffers. */
export function asConnection(stream: Duplex): Duplex {
  const connection = new Duplex({
    read: () => void stream.resume(),
    write: (chunk: Buffer, _, done) => (chunk.length > 0 ? void stream.write(chunk, done) : done()),
    final: (done) => void stream.end(done),
    destroy: (error, done) => {
      stream.destroy();
      done(error);
    },
  });
  stream.on('data', (chunk) => connection.push(chunk) || stream.pause()).once('end', () => connection.push(null));
  stream.once('close', () => connection.destroy());
  return connection;
}

const line = (response: RelayResponse): string => `${JSON.stringify(response)}\n`;

/** The container chooses only what the dashboard offers. */
async function fork(root: string, [name, ...flags]: readonly string[]): Promise<RelayResponse> {
  const { kubeconfig } = chosenCluster({ name: String(name) });
  if (!flags.every((flag) => /^--(at|author)=/.test(flag))) throw new UsageError('a fork takes only --at and --author');
  const { stderr, error } = await onHost({ kind: 'fork', args: [String(name), `--data=${root}`, ...flags] });
  return { stderr, error, kubeconfig };
}
