import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Milliseconds } from '../time/clock.ts';

/** How long a client may take to read the rest of a stream that its server has ended. */
export const lingerMax: Milliseconds = 60 * 60 * 1000;

/**
 * Joins two connections until the client's closes. When the server has ended, the client gets all that was sent and then the end, and its own data is
 * discarded. Closing its socket instead would answer its next ping with a reset, which drops what it has not read.
 */
export function joinLingering(client: Duplex, server: Duplex, limit = lingerMax): void {
  let timer: NodeJS.Timeout | undefined;
  const linger = (): void => {
    if (client.destroyed) return;
    timer = setTimeout(() => client.destroy(), limit).unref();
    client.unpipe(server).end().resume();
  };
  const leave = (): void => {
    clearTimeout(timer);
    server.destroy();
  };
  client.on('error', () => client.destroy()).once('close', leave);
  server.on('error', () => server.destroy()).once('close', linger);
  // Nagle's algorithm would hold a small frame back until the peer's delayed acknowledgement.
  for (const one of [client, server]) if (one instanceof Socket) one.setNoDelay();
  client.pipe(server).pipe(client);
  if (client.destroyed) leave();
}
