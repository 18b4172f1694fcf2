import type { Server, Socket } from 'node:net';

/**
 * Returns a function that closes the server and disconnects every client; call this before it listens. Node's `closeAllConnections` misses upgraded
 * connections and those in a TLS handshake, which a stopped server would go on to serve.
 */
export function serverCloser(server: Server): () => Promise<void> {
  const sockets = new Set<Socket>();
  const track = (socket: Socket): void => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  };
  server.on('connection', track).on('secureConnection', track);
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve());
      // A TLS socket before the TCP socket below it, so that nothing is written to a closed one.
      for (const socket of [...sockets].reverse()) socket.destroy();
    });
}
