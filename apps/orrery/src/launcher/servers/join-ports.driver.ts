import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { hostApiPort, natsRoutePort } from '../../channels/hosts/host-ports.ts';
import { acceptsConnections } from '../../host/port-probes.driver.ts';
import { JoinError } from '../node-bootstrap/join-error.ts';

const kubeletPort = 10_250;
const connectTimeoutMs = 3_000;

const portsOf = (apiPort = 6443): number[] => [apiPort, hostApiPort, natsRoutePort, kubeletPort];

/** Listens on a server's ports during `work`, for `closedPorts`. Throws `JoinError` if one is taken. */
export async function withPortsOpen<T>(
  address: string,
  apiPort: number | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const servers: Server[] = [];
  try {
    for (const port of portsOf(apiPort)) {
      const server = createServer((socket) => socket.destroy());
      servers.push(server);
      await once(server.listen(port, address), 'listening').catch((cause: NodeJS.ErrnoException) => {
        throw new JoinError(
          `a server needs TCP port ${port} of ${address} (${cause.code}); stop the process that listens there`,
          { cause },
        );
      });
    }
    return await work();
  } finally {
    for (const server of servers) server.close();
  }
}

/** Those of a joining server's ports that this host cannot connect to. */
export async function closedPorts(address: string, apiPort: number | undefined): Promise<number[]> {
  const probes = portsOf(apiPort).map(async (port) =>
    (await acceptsConnections(port, address, connectTimeoutMs)) ? [] : [port],
  );
  return (await Promise.all(probes)).flat();
}
