import type { Socket } from 'node:net';

/** Joins two connections, with half-closes and resets. The caller handles their errors. */
export function splice(client: Socket, server: Socket): void {
  server.allowHalfOpen = true;
  forward(client, server);
  forward(server, client);
}

/** Node cannot reset a socket whose shutdown has begun, nor a Unix socket. */
export function resetSocket(socket: Socket): void {
  if (socket.destroyed || socket.writableEnded || socket.localPort === undefined) socket.destroy();
  else socket.resetAndDestroy();
}

/** After an orderly close, `to` may still have data to write. */
function forward(from: Socket, to: Socket): void {
  if (from.destroyed) resetSocket(to);
  from.on('close', () => (from.readableEnded && from.writableFinished) || resetSocket(to)).pipe(to);
}
