import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { EndpointSlice, Lease, Pod } from '@orrery/api';
import { formatMicroTime } from '@orrery/runtime';
import { startCluster } from '@orrery/testing';
import { HttpsCluster } from '../support/https-cluster.ts';

let close: () => Promise<void>;
afterEach(() => close());

it('the Service kubernetes lists another API server for as long as its lease lasts', async () => {
  const cluster = await startCluster({
    services: ['storage', 'apiserver'],
    settings: { apiserver: { endpointReconciler: 'lease', advertiseAddress: '192.0.2.5' } },
  });
  close = () => cluster.close();
  const addressesAfter = async (time: string) => {
    await cluster.time.advance(time);
    const slice = await cluster.api.get(EndpointSlice, { namespace: 'default', name: 'kubernetes' });
    return slice?.endpoints?.flatMap(({ addresses }) => addresses);
  };
  await cluster.api.create(Lease, {
    metadata: { namespace: 'kube-system', name: 'apiserver-endpoint-192.0.2.4' },
    spec: { renewTime: formatMicroTime(cluster.time.now()) },
  });
  expect(await addressesAfter('12s')).toEqual(['192.0.2.4', '192.0.2.5']);
  expect(await addressesAfter('30s')).toEqual(['192.0.2.5']);
  expect((await cluster.api.list(Lease, {})).items).toHaveLength(1);
});

it("lists an API server whose clock differs once it renews its Lease, and never a backup's", async () => {
  const cluster = await startCluster({
    services: ['storage', 'apiserver'],
    settings: { apiserver: { endpointReconciler: 'lease', advertiseAddress: '192.0.2.5' } },
  });
  close = () => cluster.close();
  const keyOf = (address: string) => ({ namespace: 'kube-system', name: `apiserver-endpoint-${address}` });
  const behind = () => ({ spec: { renewTime: formatMicroTime(cluster.time.now() - 3_600_000) } });
  const listed: unknown[] = [];
  for (const address of ['192.0.2.3', '192.0.2.4'])
    await cluster.api.create(Lease, { metadata: keyOf(address), ...behind() });
  for (let round = 0; round < 5; round += 1) {
    await cluster.api.patch(Lease, keyOf('192.0.2.4'), { type: 'merge', body: behind() });
    await cluster.time.advance('10s');
    const slice = await cluster.api.get(EndpointSlice, { namespace: 'default', name: 'kubernetes' });
    listed.push(slice?.endpoints?.flatMap(({ addresses }) => addresses).join());
  }
  expect(listed).toEqual(['192.0.2.5', ...Array(4).fill('192.0.2.4,192.0.2.5')]);
  expect((await cluster.api.list(Lease, { namespace: 'kube-system' })).items).toHaveLength(2);
});

it.each([
  [true, 'from the pod'],
  [false, 'no route to host'],
])(
  'the pod proxy goes through a kubelet whose tunnelsToPods is %s [needs linux, kubectl]',
  async (tunnelsToPods, expected) => {
    const https = await HttpsCluster.start({
      services: undefined,
      settings: {
        apiserver: { dialsThroughKubelets: true },
        kubelet: { tunnelsToPods },
        'controller-manager': { clusterCidr: '127.0.0.0/16' },
      },
    });
    close = () => https.stop();
    const { cluster } = https;
    const metadata = { namespace: 'default', name: 'web' };
    await cluster.api.create(Pod, { metadata, spec: { containers: [{ name: 'web', image: 'web' }] } });
    const pod = await cluster.waitFor(Pod, metadata, (found) => found?.status.phase === 'Running');
    const server = createServer((_, response) => response.end('from the pod'))
      .listen(0, pod?.status.podIP)
      .unref();
    await once(server, 'listening');
    const path = `/api/v1/namespaces/default/pods/web:${(server.address() as AddressInfo).port}/proxy/`;
    const page = async () => JSON.stringify(await https.kubectl(['get', '--raw', path]));
    expect(await page()).toContain(expected);
    await once(server.close(), 'close');
    expect(await page()).toContain(tunnelsToPods ? 'connection refused' : expected);
  },
);
