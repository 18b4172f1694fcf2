/** @needs go */
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer, type Server } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { virtualHost } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { BackendConnections } from '../../../apps/ingress-controller/src/proxy/backend-connections.driver.ts';
import { ProxyMetrics } from '../../../apps/ingress-controller/src/proxy/proxy-metrics.ts';
import { ProxyPort } from '../../../apps/ingress-controller/src/proxy/proxy-port.driver.ts';
import { textServer } from '../../../libs/service/src/text-server/text-server.driver.ts';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { goClient, goServer, portOf } from './go-peer.ts';

jest.setTimeout(120_000);

const respond: RequestListener = ({ url }, response) => {
  if (url === '/cookies')
    response.writeHead(200, ['set-cookie', 'a=1', 'set-cookie', 'b=2', 'etag', '"a"', 'etag', '"b"']).end();
  else if (url === '/broken') response.writeHead(200).write('half', () => response.destroy());
  else response.flushHeaders();
};

describe("to Go's client, the API server", () => {
  let cluster: HttpsCluster;
  let kubelet: Server;
  const call = (path: string, more: object, role?: 'cancel') => {
    const { certificate: cert, key } = cluster.certificates.admin;
    return goClient({ url: `https://127.0.0.1:${cluster.port}${path}`, cert, key, ...more }, role);
  };
  const json = { 'Content-Type': ['application/json'] };

  beforeAll(async () => {
    cluster = await HttpsCluster.start();
    const { certificate: cert, key } = cluster.certificates.kubelets['node-1'] ?? {};
    kubelet = createSecureServer({ cert, key }, respond);
    const daemonEndpoints = { kubeletEndpoint: { Port: await portOf(kubelet) } };
    const status = { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }], daemonEndpoints };
    await cluster.cluster.raw.post('/api/v1/nodes', { metadata: { name: 'node-1' }, status });
  });
  afterAll(async () => {
    kubelet.close().closeAllConnections();
    await cluster.stop();
  });

  it('keeps a connection whose watches are cancelled at any rate', async () => {
    const outcome = await call('/api/v1/secrets?watch=true', { protocol: 'h2' }, 'cancel');
    expect(outcome).toEqual({ connections: 1, failures: 0 });
  });

  it('keeps an idle connection for as long as the client does', async () => {
    expect((await call('/version', {})).header['Keep-Alive']).toEqual(['timeout=90']);
  });

  describe.each(['h1', 'h2'])('over %s', (protocol) => {
    it('takes all of 2,500 groups', async () => {
      const groups = Array.from({ length: 2_500 }, (_, at) => `group-${at}`);
      const header = { ...json, 'Impersonate-User': ['jane'], 'Impersonate-Group': groups };
      const request = { protocol, method: 'POST', body: '{}', header };
      const { body } = await call('/apis/authentication.k8s.io/v1/selfsubjectreviews', request);
      expect(JSON.parse(body).status.userInfo.groups).toEqual([...groups, 'system:authenticated']);
    });

    it('takes 900 kB of headers', async () => {
      const header = { 'X-Large': Array(30).fill('x'.repeat(30_000)) };
      expect(await call('/version', { protocol, header, warm: true })).toMatchObject({ status: 200 });
    });

    it('proxies repeated headers one by one, and a broken response as broken', async () => {
      const proxied = (path: string) => call(`/api/v1/nodes/node-1/proxy/${path}`, { protocol });
      expect((await proxied('cookies')).header).toMatchObject({ 'Set-Cookie': ['a=1', 'b=2'], Etag: ['"a"', '"b"'] });
      expect((await proxied('broken')).error).not.toBe('');
    });
  });
});

it('the Ingress keeps a connection whose requests are cancelled at any rate', async () => {
  const host = virtualHost({ seed: 1 });
  const backend = createServer(respond);
  const endpoints = [{ host: '127.0.0.1', port: await portOf(backend) }];
  const connections = new BackendConnections(host.timers);
  const of = () => ({ endpoints, speaksHttp2: false, turn: 0 });
  const metrics = new ProxyMetrics(new MetricsRegistry(), host.clock);
  const proxy = new ProxyPort({ scheme: 'http', port: 80 }, { host, connections, pools: { of }, metrics });
  const backends = [{ weight: 1, service: { namespace: 'a', name: 'b', port: 80 } }];
  const route = { hostname: '', match: { type: 'Any', path: '' }, timeout: 60_000, backends } as const;
  proxy.route([{ port: 80, hostname: '', routes: [route] }]);
  await proxy.listen('127.0.0.1');
  try {
    const outcome = await goClient({ url: `http://127.0.0.1:${proxy.boundPort}`, protocol: 'h2' }, 'cancel');
    expect(outcome).toEqual({ connections: 1, failures: 0 });
  } finally {
    proxy.close();
    connections.close();
    backend.close();
  }
});

it.each([
  ['bare line feeds', 'GET /healthz HTTP/1.1\nHost: a\nConnection: close\n\n'],
  ['HTTP/1.0', 'GET /healthz HTTP/1.0\r\n\r\n'],
  ['a header of 100 kB', `GET /healthz HTTP/1.0\r\nCookie: ${'x'.repeat(100_000)}\r\n\r\n`],
])("a health endpoint serves %s on a half-closed connection, as Go's server does", async (_, request) => {
  const ours = textServer(() => new Promise((resolve) => setTimeout(resolve, 20, { status: 200, text: 'ok' })));
  const theirs = await goServer();
  try {
    for (const port of [theirs.port, await portOf(ours)])
      expect(await text(connect({ port, host: '127.0.0.1' }).end(request))).toMatch(/^HTTP\/1\.[01] 200 OK/);
  } finally {
    theirs.close();
    ours.close();
  }
});
