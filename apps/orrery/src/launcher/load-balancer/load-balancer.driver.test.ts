/** @needs linux */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, get } from 'node:https';
import { expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { MemoryLogger, SystemTimers } from '@orrery/runtime';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { LoadBalancer } from './load-balancer.driver.ts';

it('moves the clients of a server whose /readyz keeps failing to a ready one', async () => {
  const ca = await CertificateAuthority.create('ca');
  const { certificate: cert, key } = await ca.issue({ commonName: 'api', names: ['localhost'] });
  const port = await freeApiPort(undefined);
  const backends = ['127.0.0.11', '127.0.0.12'];
  let unready: string | undefined;
  const servers = backends.map((address) =>
    createServer({ cert, key }, ({ url }, response) => {
      if (url === '/watch') response.writeHead(200, { server: address }).flushHeaders();
      else response.writeHead(url === '/readyz' && address === unready ? 500 : 200).end();
    }).listen(port, address),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const parts = {
    authority: ca.keyPair.certificate,
    timers: new SystemTimers(),
    logger: new MemoryLogger(),
    processId: 1,
  };
  const balancer = new LoadBalancer({ ...parts, addresses: ['127.0.0.1'], backends, port });
  const watch = () =>
    new Promise<IncomingMessage>((resolve, reject) => {
      const target = { host: '127.0.0.1', port, path: '/watch', servername: 'localhost' };
      get({ ...target, ca: ca.keyPair.certificate, agent: false }, resolve).on('error', reject);
    });
  try {
    await balancer.start();
    const [first, second] = [await watch(), await watch()];
    expect([first.headers.server, second.headers.server]).toEqual(backends);

    unready = backends[0];
    await once(first.resume(), 'error');
    expect(second.destroyed).toBe(false);
    expect((await watch()).headers.server).toBe(backends[1]);
  } finally {
    await balancer.stop();
    for (const server of servers) server.close().closeAllConnections();
  }
}, 30_000);
