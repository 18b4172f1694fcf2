import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { NatsTls } from '@orrery/bus';

const loopback = '127.0.0.1';

/**
 * Listens on loopback for NATS clients that know no TLS, and carries each to a server that demands it. The server still asks for the client's password.
 * Its own `allow_non_tls` is no way: it offers TLS, and the client library takes the offer without knowing the authority. Answers how to close it.
 */
export async function openPlainBridge(
  port: number,
  broker: { readonly port: number; readonly tls: NatsTls },
): Promise<() => void> {
  const [ca, cert, key] = [broker.tls.caFile, broker.tls.certFile, broker.tls.keyFile].map(
    (file) => file && readFileSync(file),
  );
  const clients = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    clients.add(client.once('close', () => clients.delete(client)));
    const socket = connect({ host: loopback, port: broker.port, noDelay: true });
    endTogether(client, socket);
    onGreeting(socket, (greeting) => {
      const secured = connectTls({ socket, host: loopback, ca, cert, key }, () => {
        client.write(greeting.replace(/"tls_(required|verify)":true/g, '"tls_$1":false'));
        client.pipe(secured).pipe(client);
      });
      endTogether(client, secured);
    });
  });
  await once(server.listen(port, loopback), 'listening');
  return () => {
    server.close();
    for (const client of clients) client.destroy();
  };
}

/** A NATS server sends one line in plain, and then waits for the handshake. */
function onGreeting(socket: Socket, listener: (line: string) => void): void {
  let line = '';
  socket.on('data', function read(chunk) {
    line += chunk.toString();
    if (!line.endsWith('\n')) return;
    socket.off('data', read);
    listener(line);
  });
}

/** The client connects again by itself, so an error needs no more than that. */
function endTogether(...sockets: readonly Socket[]): void {
  const end = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  for (const socket of sockets) socket.on('error', end).on('close', end);
}
