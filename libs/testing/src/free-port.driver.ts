import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** Below node ports, and those that systems give to outgoing connections: one of these could take the port before its server listens. */
const portMin = 20_000;
const portMax = 29_999;
/** The UDP port that is this much higher stands for a port's reservation, so that the caller can also use its own for UDP. */
const reservationOffset = 15_000;

/** A TCP port of loopback that nobody listens on at this moment. Until this process exits, no other call returns it, in any process. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(portMin, portMax + 1);
    if ((await reserve(port)) && (await isUnused(port))) return port;
  }
}

/** A socket is a lock that all processes see, and that ends with its own. */
async function reserve(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  try {
    await once(socket.bind({ port: port + reservationOffset, address: '127.0.0.1', exclusive: true }), 'listening');
    return true;
  } catch (error) {
    socket.close();
    // Windows denies the ports that it has set aside.
    if (['EADDRINUSE', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

async function isUnused(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise<boolean>((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
