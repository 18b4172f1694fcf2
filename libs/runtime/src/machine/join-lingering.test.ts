import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterEach, expect, it } from '@jest/globals';
import { joinLingering } from './join-lingering.ts';

const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** The two ends of a TCP connection. The first one reads nothing until it is resumed. */
async function connection(): Promise<[Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const near = connect((server.address() as AddressInfo).port, '127.0.0.1').pause();
  const [far] = await once(server, 'connection');
  server.close();
  sockets.push(near, far);
  return [near, far];
}

async function relay(limit?: number) {
  const [[client, front], [back, server]] = await Promise.all([connection(), connection()]);
  joinLingering(front, back, limit);
  return { client, front, back, server };
}

const closed = (socket: Socket) => new Promise((resolve) => socket.once('close', resolve));

it('delivers all to a client that still sends after the server has closed', async () => {
  const { client, front, back, server } = await relay();
  server.resume().end(Buffer.alloc(500_000));
  await closed(back);
  const ping = () => new Promise((resolve) => client.write('ping', resolve));
  await ping();
  await ping();
  const isDone = closed(front);
  expect((await buffer(client)).length).toBe(500_000);
  await isDone;
});

it('disconnects a client that never reads', async () => {
  const { front, server } = await relay(10);
  server.resume().end('the end');
  await closed(front);
  expect(front.readableEnded).toBe(false);
});

it('disconnects the server when the client has left', async () => {
  const { client, server } = await relay();
  client.resetAndDestroy();
  expect((await buffer(server)).length).toBe(0);
});
