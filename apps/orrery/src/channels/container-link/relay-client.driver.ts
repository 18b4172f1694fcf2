import { randomUUID } from 'node:crypto';
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Server } from 'node:net';
import { connectToSocket, containerHostSocket } from '@orrery/runtime';
import type { RelayRequest, RelayResponse } from './link-requests.ts';

const retryDelayMs = 500;

/** Whether this process runs in the container of `--driver docker`. */
export function isInDriverContainer(): boolean {
  return containerHostSocket() !== undefined;
}

/** Waits while the host has no relay. Rejects if that goes away meanwhile. */
export async function askRelay(asked: RelayRequest): Promise<RelayResponse & { connection: IncomingMessage }> {
  const createConnection = () => connectToSocket(containerHostSocket() ?? '');
  const outgoing = request({ method: 'POST', createConnection }).end(JSON.stringify(asked));
  const [connection] = (await once(outgoing, 'response')) as [IncomingMessage];
  outgoing.on('error', () => connection.destroy());
  let text = '';
  for await (const piece of connection.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
    text += piece;
    if (text.includes('\n')) break;
  }
  return { ...JSON.parse(text), connection: connection.on('error', () => connection.destroy()).resume() };
}

/** Serves a port of the host. Resolves with that port, and rejects as `server.listen` fails. */
export async function listenBehindRelay(server: Server, address: string, port: number): Promise<number> {
  const path = `${containerHostSocket()}.${randomUUID()}`;
  await once(server.listen(path), 'listening');
  return whileOpen(server, (closed) => keepHostPort(address, port, path, closed));
}

/** The same for datagrams. */
export async function bindBehindRelay(address: string, port: number): Promise<UdpSocket> {
  const socket = createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  await whileOpen(socket, (closed) => keepHostPort(address, port, socket.address().port, closed));
  return socket;
}

function whileOpen(listener: Server | UdpSocket, keep: (closed: AbortSignal) => Promise<number>): Promise<number> {
  const closing = new AbortController();
  listener.once('close', () => closing.abort());
  return keep(closing.signal).catch((error: unknown) => {
    listener.close();
    throw error;
  });
}

/**
 * Opens a port of the host that leads to `to`, and opens it again when the relay has restarted, until `closed` is aborted. Resolves with the port,
 * which 0 leaves to the host. Rejects as `server.listen` fails.
 */
async function keepHostPort(
  address: string,
  wanted: number,
  to: string | number,
  closed: AbortSignal,
): Promise<number> {
  const { port = wanted, error, connection } = await askRelay({ kind: 'listen', address, port: wanted, to });
  if (error) throw Object.assign(new Error(error.message), { code: error.code });
  const close = () => connection.destroy();
  const reopen = (): void => {
    if (closed.aborted) return;
    keepHostPort(address, port, to, closed).catch(() => setTimeout(reopen, retryDelayMs).unref());
  };
  closed.addEventListener('abort', close);
  connection.once('close', () => {
    closed.removeEventListener('abort', close);
    reopen();
  });
  if (closed.aborted) close();
  return port;
}
