import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { DeadlineExceededError, withDeadline } from '../time/deadline.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { boundedRequest } from './bounded-request.ts';
import { HttpConnections } from './http-connections.ts';

describe('a bounded request', () => {
  const time = new VirtualTime();
  const connections = new HttpConnections({ environment: {}, keepAlive: true });
  let server: Server;

  afterEach(() => {
    connections.close();
    server.close();
  });

  async function serving(listener: RequestListener) {
    server = createServer(listener);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    return () =>
      withDeadline(time, 5_000, (signal) =>
        boundedRequest({ open: () => connections.request(url, { signal }), bytesMax: 4 }),
      );
  }

  it('resolves with any status, and a body up to the limit', async () => {
    const get = await serving((_, response) => response.writeHead(404).end('gone'));
    expect(await get()).toMatchObject({ status: 404, text: 'gone' });
  });

  it('rejects a longer body', async () => {
    const get = await serving((_, response) => response.end('12345'));
    await expect(get()).rejects.toThrow('larger than 4 bytes');
  });

  it('rejects at its deadline if the body never ends', async () => {
    const get = await serving((_, response) => response.write('1'));
    const rejected = expect(get()).rejects.toBeInstanceOf(DeadlineExceededError);
    await once(server, 'request');
    await time.advance('5s');
    await rejected;
  });

  it('is repeated on a new connection if the kept one was closed', async () => {
    let count = 0;
    const get = await serving((request, response) => {
      count += 1;
      if (count === 2) request.socket.destroy();
      else response.end(String(count));
    });
    expect([(await get()).text, (await get()).text]).toEqual(['1', '3']);
  });
});
