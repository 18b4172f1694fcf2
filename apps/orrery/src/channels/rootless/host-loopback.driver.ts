import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { dial, listenOnSocket, splice } from '@orrery/runtime';
import { hostOf, isLoopback, portOf } from '@orrery/runtime/http';

/** Serves `connectOnHost` until this process exits: the cluster's services reach registries and proxies on the host's loopback by it. */
export async function serveHostLoopback(path: string): Promise<void> {
  const server = createServer().on('connect', connectToLoopback);
  rmSync(path, { force: true });
  await once(listenOnSocket(server, path), 'listening');
}

/** Responds to a `CONNECT` request. */
export async function connectToLoopback({ url }: IncomingMessage, client: Duplex): Promise<void> {
  client.on('error', () => client.destroy());
  const target = URL.parse(`http://${url}`);
  if (!target || !isLoopback(target.hostname)) return void client.end('HTTP/1.1 403 EACCES\r\n\r\n');
  try {
    const upstream = await dial(hostOf(target), portOf(target));
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    splice(client, upstream);
  } catch (error) {
    client.end(`HTTP/1.1 502 ${(error as NodeJS.ErrnoException).code}\r\n\r\n`);
  }
}
