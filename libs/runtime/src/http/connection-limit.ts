import type { Server, Socket } from 'node:net';

/**
 * Bounds the connections of clients that nobody has authenticated. Node's `maxConnections` would refuse the newcomers, so that idle strangers could shut the
 * port. Here the address with the most connections loses its oldest one.
 */
export class ConnectionLimit {
  /** By remote address and port, the oldest first. */
  private readonly sockets = new Map<string, { readonly socket: Socket; readonly address: string }>();

  constructor(
    server: Server,
    private readonly connectionsMax: number,
  ) {
    server.prependListener('connection', (socket) => this.add(socket));
  }

  /** The connection no longer counts. `socket` may be the TLS socket above it. */
  exempt(socket: Socket): void {
    this.sockets.delete(keyOf(socket));
  }

  closeAll(): void {
    for (const { socket } of this.sockets.values()) socket.destroy();
  }

  private add(socket: Socket): void {
    const key = keyOf(socket);
    this.sockets.get(key)?.socket.destroy();
    this.sockets.set(key, { socket, address: socket.remoteAddress ?? '' });
    socket.once('close', () => this.sockets.get(key)?.socket === socket && this.sockets.delete(key));
    if (this.sockets.size <= this.connectionsMax) return;
    const byAddress = [...Map.groupBy(this.sockets, ([, { address }]) => address).values()];
    const [oldest] = byAddress.reduce((most, group) => (group.length > most.length ? group : most));
    if (!oldest) return;
    this.sockets.delete(oldest[0]);
    oldest[1].socket.destroy();
  }
}

function keyOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
