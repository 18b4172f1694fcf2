import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { EndpointSlice, Ingress, Lease, Service } from '@orrery/api';
import { cloudControllerManagerService } from '@orrery/cloud-controller-manager';
import type { AnyService } from '@orrery/cluster';
import { dnsService } from '@orrery/dns';
import { ingressControllerService } from '@orrery/ingress-controller';
import { formatMicroTime } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { balanced, ingress, keyFor } from '../support/ingress.fixture.ts';
import { dnsSettings } from '../support/obedient-machine.ts';

const namespace = 'kube-system';
const ofFirst = ['kube-dns-192.0.2.1', 'orrery-ingress-192.0.2.1'];
const ofBoth = [...ofFirst, 'kube-dns-192.0.2.2', 'orrery-ingress-192.0.2.2'].sort();
let cluster: TestCluster;

/** Nothing connects to these addresses. */
const placeOf = (number: number) => ({ advertiseAddress: `192.0.2.${number}`, serverNode: `server-${number}` });
const onTwoServers = (service: AnyService, settings: (number: number) => object): AnyService => ({
  ...service,
  replicas: () => 2,
  settings: (_, { index }) => settings(index + 1),
});
const slices = async () => (await cluster.api.list(EndpointSlice, { namespace })).items;
const sliceNames = async () => (await slices()).map(({ metadata }) => metadata.name);

beforeEach(async () => {
  cluster = await startCluster({
    nodes: 0,
    services: ['storage', 'apiserver'],
    settings: { apiserver: { endpointReconciler: 'lease', hasPeerServers: true, advertiseAddress: '192.0.2.1' } },
    moreServices: [
      onTwoServers(dnsService, (number) => ({ ...dnsSettings, ...placeOf(number) })),
      onTwoServers(ingressControllerService, placeOf),
      onTwoServers(cloudControllerManagerService, () => ({ cidr: '192.0.2.224/28', leaderElect: true })),
    ],
  });
  await cluster.api.create(Lease, {
    metadata: { namespace, name: 'apiserver-endpoint-192.0.2.2' },
    spec: { renewTime: formatMicroTime(cluster.time.now()) },
  });
  await cluster.api.create(Ingress, ingress('shop'));
  await eventually(cluster, async () => (await slices()).length === ofBoth.length);
});
afterEach(() => cluster.close());

it('each instance has a slice of its own, which no other changes', async () => {
  const before = await slices();
  await cluster.time.advance('12s');
  expect(await sliceNames()).toEqual(ofBoth);
  expect(await slices()).toEqual(before);
});

it('the slices from the time of a single server are deleted', async () => {
  for (const { metadata, addressType, endpoints, ports } of await slices()) {
    if (!ofFirst.includes(metadata.name)) continue;
    const { 'orrery.local/server-endpoints': _, ...labels } = metadata.labels ?? {};
    const name = labels['kubernetes.io/service-name'];
    await cluster.api.create(EndpointSlice, { metadata: { namespace, name, labels }, addressType, endpoints, ports });
  }
  await cluster.time.advance('2s');
  expect(await sliceNames()).toEqual(ofBoth);
});

it("a lost server's slices are deleted with its API server's Lease", async () => {
  for (const unit of ['dns-2', 'ingress-controller-2']) await cluster.crash(unit);
  await cluster.time.advance('40s');
  expect(await sliceNames()).toEqual(ofFirst);
});

it.each([-36_000, -60, 60])('a server keeps its slices while its clock is off by %i s', async (skew) => {
  const before = await slices();
  for (let round = 0; round < 5; round += 1) {
    const spec = { renewTime: formatMicroTime(cluster.time.now() + skew * 1_000) };
    await cluster.api.patch(
      Lease,
      { namespace, name: 'apiserver-endpoint-192.0.2.2' },
      { type: 'merge', body: { spec } },
    );
    await cluster.time.advance('10s');
  }
  expect(await slices()).toEqual(before);
});

it('new leaders go on giving out addresses', async () => {
  await cluster.waitFor(Ingress, keyFor('shop'), (found) => !!found?.status.loadBalancer?.ingress?.length);
  for (const name of ['orrery-cloud-controller-manager', 'orrery-ingress-controller'])
    await cluster.crash((await cluster.api.get(Lease, { namespace, name }))?.spec.holderIdentity ?? '');
  await cluster.api.create(Ingress, ingress('blog'));
  await cluster.api.create(Service, balanced('db'));
  await cluster.time.advance('25s');
  const objects = [await cluster.api.get(Ingress, keyFor('blog')), await cluster.api.get(Service, keyFor('db'))];
  expect(objects.map((one) => one?.status.loadBalancer?.ingress?.[0]?.ip)).toEqual(['192.0.2.225', '192.0.2.226']);
});
