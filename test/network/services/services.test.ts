import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';

describe('services', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 0, https: true });
  });
  afterAll(() => cluster.close());

  const servicesIn = async (name: string) => {
    const namespace = await TestNamespace.create(cluster, name);
    return new ResourceRequests(cluster, namespace.path('services'));
  };
  const port = { name: 'web', port: 443, protocol: 'TCP', targetPort: 8443 };

  it('include default/kubernetes from the start', async () => {
    const { items } = await new ResourceRequests(cluster, '/api/v1/services').list();
    const found = items.map(({ metadata }: ReadObject) => `${metadata.namespace}/${metadata.name}`);
    expect(found).toContain('default/kubernetes');
  });

  it('survive a deletion by two labels if they have only one of them', async () => {
    const services = await servicesIn('service-collection');
    const labels = { team: 'sales' };
    const list = async (selector: string) => (await services.list(`labelSelector=${selector}`)).items;
    for (const [name, stage] of [
      ['cart', 'preview'],
      ['search', 'preview'],
      ['checkout', 'live'],
    ] as const) {
      await services.create({
        metadata: { name, labels: { ...labels, stage } },
        spec: { type: 'NodePort', ports: [port], selector: { app: name } },
      });
    }
    expect(await list('team=sales')).toHaveLength(3);
    await services.deleteCollection('labelSelector=team=sales,stage=preview');
    const left = await list('team=sales');
    expect(left).toMatchObject([{ metadata: { name: 'checkout' } }]);
    await services.delete('checkout');
  });

  it('default the ipMode of a load balancer address, and show watchers each write in order', async () => {
    const services = await servicesIn('service-status');
    const name = 'storefront';
    const label = 'labelSelector=team=edge';
    const { metadata } = await services.list(label);
    await services.create({
      metadata: { name, labels: { team: 'edge' } },
      spec: { type: 'LoadBalancer', ports: [port] },
    });
    expect((await services.get(`${name}/status`)).metadata.name).toBe(name);
    const loadBalancer = { ingress: [{ ip: '198.51.100.40', ipMode: 'VIP' }] };
    const patched = await services.patch(`${name}/status`, {
      metadata: { annotations: { pool: 'public' } },
      status: { loadBalancer: { ingress: [{ ip: '198.51.100.40' }] } },
    });
    expect(patched.metadata.annotations).toEqual({ pool: 'public' });
    expect(patched.status.loadBalancer).toEqual(loadBalancer);
    const condition = {
      type: 'Announced',
      status: 'True',
      reason: 'PeersReached',
      message: '2 routers have the route',
    };
    const updated = await services.update(`${name}/status`, ({ status }) => {
      status.conditions = [{ ...condition, lastTransitionTime: '2026-01-01T00:00:00Z' }];
    });
    expect(updated.status.conditions).toMatchObject([condition]);
    await services.strategicPatch(name, { metadata: { labels: { region: 'north' } } });
    await services.delete(name);
    expect((await services.list(label)).items).toEqual([]);

    const events = await services.watchedSince(metadata.resourceVersion, 5, label);
    expect(events.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'MODIFIED', 'MODIFIED', 'DELETED']);
    const [, first, second, third] = events.map(({ object }) => object);
    expect(first.status.loadBalancer).toEqual(loadBalancer);
    expect(second.status.conditions).toMatchObject([condition]);
    expect(third.metadata.labels.region).toBe('north');
  });

  it('are allocated a cluster IP when they stop being a DNS alias', async () => {
    const services = await servicesIn('external-to-cluster');
    await services.create(externalName);
    const { spec } = await services.update('changing', (service) => {
      service.spec = { type: 'ClusterIP', ports: [port] };
    });
    expect(spec).toMatchObject({ type: 'ClusterIP', clusterIP: expect.stringMatching(/^10\./) });
    expect(spec.externalName).toBeUndefined();
  });

  it('are allocated both a cluster IP and a node port when a DNS alias is exposed on the nodes', async () => {
    const services = await servicesIn('external-to-node');
    await services.create(externalName);
    const { spec } = await services.update('changing', (service) => {
      service.spec = { type: 'NodePort', ports: [port] };
    });
    expect(spec).toMatchObject({ type: 'NodePort', clusterIP: expect.stringMatching(/^10\./) });
    expect(spec.ports[0].nodePort).toBeGreaterThanOrEqual(30_000);
  });

  it('have no cluster IP after they become a DNS alias', async () => {
    const services = await servicesIn('cluster-to-external');
    await services.create({ metadata: { name: 'changing' }, spec: { type: 'ClusterIP', ports: [port] } });
    expectExternal(await services.update('changing', becomeExternal));
  });

  it('lose their node port when they become a DNS alias', async () => {
    const services = await servicesIn('node-to-external');
    await services.create({ metadata: { name: 'changing' }, spec: { type: 'NodePort', ports: [port] } });
    expectExternal(await services.update('changing', becomeExternal));
  });

  it('need not exist for Endpoints to be written, listed, watched and deleted', async () => {
    const namespace = await TestNamespace.create(cluster, 'endpoint-lifecycle');
    const endpoints = new ResourceRequests(cluster, namespace.path('endpoints'));
    const everywhere = new ResourceRequests(cluster, '/api/v1/endpoints');
    const name = 'warehouse';
    const label = 'labelSelector=team=logistics';
    const { metadata } = await endpoints.list(label);
    const subset = (ip: string, servicePort: number) => ({
      addresses: [{ ip }],
      ports: [{ name: 'sql', port: servicePort, protocol: 'TCP' }],
    });
    await endpoints.create({
      metadata: { name, labels: { team: 'logistics' } },
      subsets: [subset('192.0.2.17', 5432)],
    });
    expect((await everywhere.list(label)).items).toHaveLength(1);
    await endpoints.update(name, (object) => {
      object.metadata.labels.region = 'south';
    });
    expect((await endpoints.get(name)).metadata.labels.region).toBe('south');
    await endpoints.strategicPatch(name, {
      metadata: { labels: { region: 'north' } },
      subsets: [subset('192.0.2.58', 6432)],
    });
    const patched = await endpoints.get(name);
    expect(patched.metadata.labels.region).toBe('north');
    expect(patched.subsets).toEqual([subset('192.0.2.58', 6432)]);
    await endpoints.deleteCollection(label);
    expect(await endpoints.isGone(name)).toBe(true);
    const events = await endpoints.watchedSince(metadata.resourceVersion, 4, label);
    expect(events.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'MODIFIED', 'DELETED']);
  });
});

const externalName = {
  metadata: { name: 'changing' },
  spec: { type: 'ExternalName', externalName: 'payments.shop.example' },
};

function becomeExternal(service: ReadObject): void {
  service.spec.type = 'ExternalName';
  service.spec.externalName = 'another.example.com';
  delete service.spec.clusterIP;
  delete service.spec.clusterIPs;
}

function expectExternal({ spec }: ReadObject): void {
  expect(spec).toMatchObject({ type: 'ExternalName', externalName: 'another.example.com' });
  expect(spec.clusterIP).toBeUndefined();
  expect(spec.ports?.[0]?.nodePort).toBeUndefined();
}
