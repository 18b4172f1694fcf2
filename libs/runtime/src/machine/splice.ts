import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/** Joins two connections, with half-closes and resets. The caller handles their errors. */
export function splice(client: Duplex, server: Duplex): void {
  server.allowHalfOpen = true;
  forward(client, server);
  forward(server, client);
}

/** Node cannot reset a socket whose shutdown has begun, nor a Unix socket. */
export function resetSocket(socket: Duplex): void {
  if (!(socket instanceof Socket) || socket.destroyed || socket.writableEnded || socket.localPort === undefined)
    socket.destroy();
  else socket.resetAndDestroy();
}

/** After an orderly close, `to` may still have data to write. */
function forward(from: Duplex, to: Duplex): void {
  if (from.destroyed) resetSocket(to);
  from.on('close', () => (from.readableEnded && from.writableFinished) || resetSocket(to)).pipe(to);
}
