import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** Why this process cannot listen there; `undefined` if it can. */
export function listenError(port: number, address: string): Promise<NodeJS.ErrnoException | undefined> {
  return new Promise((resolve) => {
    const server = createServer().once('error', resolve);
    server.listen(port, address, () => server.close(() => resolve(undefined)));
  });
}

export async function acceptsConnections(port: number, address: string, timeoutMs: number): Promise<boolean> {
  const socket = connect(port, address);
  const [{ status }] = await Promise.allSettled([once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) })]);
  socket.destroy();
  return status === 'fulfilled';
}
