import { once } from 'node:events';
import { request } from 'node:http';
import { type AddressInfo, createServer, Socket } from 'node:net';
import { expect, it } from '@jest/globals';
import { asNewConnection } from './new-connection.ts';

it('lets the first request use a socket that has unread bytes', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = new Socket().pause().connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[peer]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
  try {
    await new Promise((resolve) => peer.write('HTTP/1.1 204 No Content\r\n\r\n', resolve));
    const outgoing = request({ createConnection: () => asNewConnection(socket) }).on('socket', () => socket.resume());
    const [response] = await once(outgoing.end(), 'response');
    expect(response.statusCode).toBe(204);
  } finally {
    for (const one of [socket, peer]) one.destroy();
    server.close();
  }
});
