import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, get, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { HttpsTransport } from '@orrery/client';
import { MemoryLogger, SystemTimers } from '@orrery/runtime';
import { LoadBalancer } from './load-balancer.driver.ts';

const host = '127.0.0.1';
const servers: Server[] = [];
let ca: CertificateAuthority;
let balancer: LoadBalancer;

beforeEach(async () => {
  ca = await CertificateAuthority.create('ca');
  const parts = { authority: ca.keyPair.certificate, timers: new SystemTimers(), logger: new MemoryLogger() };
  balancer = new LoadBalancer({ ...parts, processId: 1, addresses: [host], port: 0, backends: [], isRemote: true });
  await balancer.start();
});
afterEach(async () => {
  await balancer.stop();
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** With `onAbandoned` it responds to no health check. */
async function apiServer(name: string, onAbandoned?: () => void) {
  const { certificate: cert, key } = await ca.issue({ commonName: 'api', names: ['localhost', host] });
  const server = createServer({ cert, key }, ({ url }, response) => {
    if (url === '/watch') response.writeHead(200, { server: name }).flushHeaders();
    else if (onAbandoned) response.on('close', onAbandoned);
    else response.end();
  });
  servers.push(server);
  await once(server.listen(0, host), 'listening');
  return { host, port: (server.address() as AddressInfo).port };
}

function watch(): Promise<IncomingMessage> {
  const target = { host, port: balancer.port, path: '/watch', ca: ca.keyPair.certificate, agent: false };
  return new Promise((resolve, reject) => get(target, (response) => resolve(response.resume())).on('error', reject));
}

it('moves clients from the fallback to a listed server, and back when that is removed', async () => {
  const [fallback, listed] = [await apiServer('fallback'), await apiServer('listed')];
  balancer.setBackends([], fallback);
  const first = await watch();
  balancer.setBackends([listed], fallback);
  await once(first, 'error');
  const second = await watch();
  balancer.setBackends([], fallback);
  await once(second, 'error');
  expect([first, second, await watch()].map(({ headers }) => headers.server)).toEqual([
    'fallback',
    'listed',
    'fallback',
  ]);
}, 30_000);

it('leaves a slow server its connections', async () => {
  const abandoned = Promise.withResolvers<void>();
  balancer.setBackends([], await apiServer('slow', abandoned.resolve));
  const first = await watch();
  await abandoned.promise;
  await watch();
  expect(first.destroyed).toBe(false);
}, 30_000);

it('lets clients know that a write has reached no server', async () => {
  const transport = new HttpsTransport({ server: `https://${host}:${balancer.port}`, proxyUrl: false });
  const sent = transport.send({ method: 'POST', path: '/', contentType: '', body: new Uint8Array() });
  await expect(sent.finally(() => transport.close())).rejects.toMatchObject({ carriedOut: 'no' });
});
