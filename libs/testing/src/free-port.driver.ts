import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** Below those that systems give to outgoing connections: one of these could take the port before its server listens. */
const portMin = 20_000;
const portMax = 32_767;

const givenPorts = new Set<number>();

/** A TCP port of loopback that nobody listens on at this moment; no port is given twice, whoever got it may not listen yet. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(portMin, portMax + 1);
    if (givenPorts.has(port)) continue;
    givenPorts.add(port);
    if (await isUnused(port)) return port;
  }
}

async function isUnused(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise<boolean>((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
