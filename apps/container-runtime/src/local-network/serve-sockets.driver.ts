import { createSocket } from 'node:dgram';
import { createServer, Socket } from 'node:net';
import type { SocketRequest, SocketResponse } from './socket-requests.ts';

const connectTimeoutMs = 30_000;

/** Opens the sockets that the parent process requests, hands them over, and exits with it. */
export function serveSockets(): void {
  process.title = 'orrery-socket-agent';
  process.on('message', open);
  // Node does not emit `disconnect` while a socket waits for the parent's acknowledgement.
  process.stdin.on('close', () => process.exit()).resume();
}

function open({ id, kind, ...address }: SocketRequest & { id: number }): void {
  const { host, port } = address;
  const fail = ({ message, code }: NodeJS.ErrnoException) =>
    process.send?.({ id, error: { message, code } } satisfies SocketResponse);
  if (kind === 'udp') {
    const socket = createSocket('udp4').on('error', fail);
    socket.bind(port, host, () => process.send?.({ id }, socket, {}, () => socket.close()));
  } else if (kind === 'listen') {
    const server = createServer((early) => early.resetAndDestroy()).on('error', fail);
    server.listen(address, () => process.send?.({ id }, server, {}, () => server.close()));
  } else {
    // Paused, or the greeting of a server that speaks first would be lost here.
    const socket = new Socket().pause().on('error', fail);
    socket.setTimeout(connectTimeoutMs, () =>
      socket.destroy(Object.assign(new Error(`connect ETIMEDOUT ${host}:${port}`), { code: 'ETIMEDOUT' })),
    );
    socket.connect(address, () => process.send?.({ id }, socket.setTimeout(0)));
  }
}
