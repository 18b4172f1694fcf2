import { once } from 'node:events';
import { request } from 'node:http';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { virtualHost } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { RuntimeDriver } from '../../apps/container-runtime/src/cri-service/runtime-driver.ts';
import { HttpStreamingServer } from '../../apps/container-runtime/src/streaming/http-streaming-server.driver.ts';
import { exchange } from '../support/https-exchange.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ https: true, time: 'real' });
});
afterAll(() => cluster.close());

const headers = { connection: 'Upgrade', upgrade: 'tcp' };
/** Too large to arrive with the headers. */
const padding = ' '.repeat(200_000);

it('the API server serves a request with an Upgrade header and a body as an ordinary one', async () => {
  const api = { port: cluster.apiPort ?? 0, certificates: cluster.certificates };
  const body = `${padding}{"metadata": {"name": "offered"}}`;
  const created = await exchange(api, '/api/v1/namespaces', { method: 'POST', headers, body });
  expect(created).toMatchObject({ status: 201, body: { metadata: { name: 'offered' } } });
});

it('the kubelet does, too', async () => {
  const node = await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, (now) =>
    Boolean(now?.status?.daemonEndpoints?.kubeletEndpoint?.Port),
  );
  const kubelet = {
    port: node?.status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 0,
    certificates: cluster.certificates,
  };
  expect(await exchange(kubelet, '/healthz', { headers, body: 'body' })).toMatchObject({ status: 200, text: 'ok' });
});

it("the runtime's streaming server refuses it before any session begins", async () => {
  const server = new HttpStreamingServer(
    { bindAddress: '127.0.0.1', port: 0 },
    {} as RuntimeDriver,
    virtualHost({ seed: 1 }),
  );
  await server.start();
  const url = server.open({ kind: 'portForward', ports: [], sandbox: {} as never });
  const sent = request(url, { method: 'POST', headers, agent: false }).end('body');
  const [response] = await Promise.race([once(sent, 'response'), once(sent, 'upgrade')]);
  sent.destroy();
  await server.stop();
  expect(response.statusCode).toBe(400);
});
