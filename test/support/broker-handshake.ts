import { once } from 'node:events';
import { connect as connectPlainly, type Socket } from 'node:net';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';

/** A connection to a NATS server on loopback that has said who it is, and waits for the client to speak, or to begin with TLS. */
export async function greetedByBroker(port: number): Promise<Socket> {
  const socket = connectPlainly(port, '127.0.0.1');
  await once(socket, 'data');
  return socket;
}

/** The same after the client's side of the handshake. Rejects where that fails. */
export async function securedWithBroker(port: number, options: ConnectionOptions): Promise<TLSSocket> {
  const socket = connect({ socket: await greetedByBroker(port), host: '127.0.0.1', ...options });
  await once(socket, 'secureConnect');
  return socket;
}
