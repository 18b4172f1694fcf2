import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseApiOperations, exerciseStatus } from '../../support/api-operations.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { TestNamespace } from '../../support/test-namespace.ts';

const group = 'networking.k8s.io';
const version = 'v1';

describe('the APIs of networking', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'], https: true });
  });
  afterAll(() => cluster.close());

  const namespaceOf = (name: string) => TestNamespace.create(cluster, name, { serviceAccount: false });
  const networking = (resource: string) => new ResourceRequests(cluster, `/apis/${group}/${version}/${resource}`);

  it('serve every verb for Ingresses, and store load balancer addresses in their status', async () => {
    const backend = { service: { name: 'storefront', port: { number: 80 } } };
    await exerciseApiOperations(cluster, {
      group,
      version,
      resource: 'ingresses',
      subresources: ['status'],
      namespace: await namespaceOf('ingress'),
      template: {
        spec: {
          defaultBackend: backend,
          rules: [{ host: 'shop.test', http: { paths: [{ path: '/', pathType: 'ImplementationSpecific', backend }] } }],
        },
      },
      beforeDelete: (ingresses, { metadata }) =>
        exerciseStatus(ingresses, metadata.name, {
          patched: { loadBalancer: { ingress: [{ ip: '203.0.113.10' }] } },
          updated: { loadBalancer: { ingress: [{ ip: '203.0.113.20' }] } },
        }),
    });
  });

  it('serve every verb for the cluster-scoped IngressClasses', () =>
    exerciseApiOperations(cluster, {
      group,
      version,
      resource: 'ingressclasses',
      template: { spec: { controller: 'shop.test/edge' } },
    }));

  it('serve every verb for EndpointSlices that belong to no Service', async () => {
    await exerciseApiOperations(cluster, {
      group: 'discovery.k8s.io',
      version: 'v1',
      resource: 'endpointslices',
      namespace: await namespaceOf('slices'),
      template: {
        addressType: 'IPv4',
        endpoints: [{ addresses: ['192.0.2.11', '192.0.2.12'] }, { addresses: ['192.0.2.21', '192.0.2.22'] }],
      },
    });
  });

  it('show the default ServiceCIDR in get, status, list and watch', async () => {
    const ranges = networking('servicecidrs');
    const range = await ranges.get('kubernetes');
    expect(await ranges.get('kubernetes/status')).toMatchObject({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'ServiceCIDR',
      metadata: { uid: range.metadata.uid },
    });
    expect((await ranges.list()).items.length).toBeGreaterThan(0);
    expect(await ranges.watchedSince('0', 1)).toMatchObject([{ type: 'ADDED', object: { kind: 'ServiceCIDR' } }]);
  });

  it('store IPAddresses of both families, even unroutable ones, and select them by label', async () => {
    const addresses = networking('ipaddresses');
    const create = (name: string, type: string) =>
      addresses.create({
        metadata: { name, labels: { type } },
        spec: { parentRef: { group: 'lab.test', resource: 'routers', namespace: 'edge', name: 'uplink' } },
      });
    const ipv4 = '255.255.255.255';
    const created = await create(ipv4, 'ipv4');
    await create('fe80::7', 'ipv6');

    const patched = await addresses.patch(ipv4, { metadata: { annotations: { owner: 'ada' } } });
    expect(patched.metadata.annotations.owner).toBe('ada');
    expect(BigInt(patched.metadata.resourceVersion)).toBeGreaterThan(BigInt(created.metadata.resourceVersion));
    const updated = await addresses.update(ipv4, ({ metadata }) => {
      metadata.annotations.ticket = '42';
    });
    expect(updated.metadata.annotations.ticket).toBe('42');
    await addresses.get(ipv4);
    expect((await addresses.list('labelSelector=type=ipv4')).items).toHaveLength(1);
    expect(await addresses.watchedSince('0', 1, 'labelSelector=type=ipv4')).toHaveLength(1);

    await addresses.delete(ipv4);
    await addresses.deleteCollection('labelSelector=type=ipv6');
    expect((await addresses.list('labelSelector=type=ipv6')).items).toEqual([]);
  });

  it('expose port 443 on the kubernetes Service', async () => {
    const services = new ResourceRequests(cluster, '/api/v1/namespaces/default/services');
    const { spec } = await services.get('kubernetes');
    expect(spec.ports).toMatchObject([{ port: 443 }]);
  });

  it('give the kubernetes Service the same addresses and ports in both endpoint APIs', async () => {
    const { subsets } = await new ResourceRequests(cluster, '/api/v1/namespaces/default/endpoints').get('kubernetes');
    expect(subsets.length).toBeGreaterThan(0);
    const slices = new ResourceRequests(cluster, '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices');
    const { items } = await slices.list('labelSelector=kubernetes.io/service-name=kubernetes');
    expect(items.length).toBeGreaterThan(0);

    // biome-ignore lint/suspicious/noExplicitAny: one shape of two kinds
    const unique = (values: any[]) => [...new Set(values)].sort();
    // biome-ignore lint/suspicious/noExplicitAny: one shape of two kinds
    const portsOf = (parts: any[]) => unique(parts.flatMap(({ ports }) => ports.map((one: any) => one.port)));
    // biome-ignore lint/suspicious/noExplicitAny: an EndpointSlice
    const sliced = items.flatMap(({ endpoints }: any) => endpoints.flatMap((one: any) => one.addresses));
    // biome-ignore lint/suspicious/noExplicitAny: an Endpoints' subset
    const listed = subsets.flatMap(({ addresses = [] }: any) => addresses.map((one: any) => one.ip));
    expect(unique(sliced)).toEqual(unique(listed));
    expect(portsOf(items)).toEqual(portsOf(subsets));
  });
});
