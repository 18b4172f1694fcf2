import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** A TCP connection from the host's network. `signal` aborts only the attempt. */
export async function dial(host: string, port: number, signal?: AbortSignal): Promise<Socket> {
  const socket = connect({ host, port, noDelay: true });
  // An error before the caller listens must not crash the process.
  socket.on('error', () => socket.destroy());
  try {
    await once(socket, 'connect', signal && { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** A server on `localhost` may have bound either family. The error is that of IPv4. */
export function onLoopback(open: (host: string) => Promise<Socket>): Promise<Socket> {
  return open('127.0.0.1').catch((error: unknown) => open('::1').catch(() => Promise.reject(error)));
}
