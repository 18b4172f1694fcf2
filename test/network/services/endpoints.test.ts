import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { WorkloadRequests, workloadImage } from '../../support/workload-requests.ts';

interface Backend {
  readonly name: string;
  readonly labels: object;
  readonly ports: readonly { readonly name?: string; readonly containerPort: number; readonly protocol?: string }[];
}

/** What stands behind services, once the simulated nodes have given the pods their addresses. */
describe('endpoints of services', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster();
  });
  afterAll(() => cluster.close());

  const requestsOf = (work: WorkloadRequests, resource: string) =>
    new ResourceRequests(cluster, work.namespace.path(resource));
  const servicesOf = (work: WorkloadRequests) => requestsOf(work, 'services');
  const endpointsOf = (work: WorkloadRequests) => requestsOf(work, 'endpoints');
  const slicesOf = async (work: WorkloadRequests, service: string): Promise<ReadObject[]> => {
    const slices = requestsOf(work, 'discovery.k8s.io/v1/endpointslices');
    return (await slices.list(`labelSelector=kubernetes.io/service-name=${service}`)).items;
  };

  const createPod = async (work: WorkloadRequests, { name, labels, ports }: Backend): Promise<ReadObject> => {
    await work.pods.create({
      metadata: { name, labels },
      spec: { containers: [{ name: 'server', image: workloadImage, ports }] },
    });
    await work.until(work.pods, name, ({ status }) => (status.podIPs ?? []).length > 0);
    return work.pods.get(name);
  };
  const targetOf = ({ metadata }: ReadObject) => ({
    kind: 'Pod',
    namespace: metadata.namespace,
    name: metadata.name,
    uid: metadata.uid,
  });

  /** `address:port` of each, with the pod that it points to checked. */
  const inEndpoints = async (
    work: WorkloadRequests,
    service: string,
    pods: readonly ReadObject[],
  ): Promise<string[]> => {
    const { subsets = [] } = await endpointsOf(work).get(service);
    return subsets
      .flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }: ReadObject) =>
        [...addresses, ...notReadyAddresses].map(({ ip, targetRef }: ReadObject) => {
          expect(targetRef).toMatchObject(targetOf(podAt(pods, ip)));
          return `${ip}:${ports.map(({ port }: ReadObject) => port)}`;
        }),
      )
      .sort();
  };
  const inSlices = async (work: WorkloadRequests, service: string, pods: readonly ReadObject[]): Promise<string[]> =>
    (await slicesOf(work, service))
      .flatMap(({ endpoints, ports }: ReadObject) =>
        (endpoints ?? []).map(({ addresses, targetRef }: ReadObject) => {
          expect(targetRef).toMatchObject(targetOf(podAt(pods, addresses[0])));
          return `${addresses[0]}:${(ports ?? []).map(({ port }: ReadObject) => port)}`;
        }),
      )
      .sort();

  const twoPods = async (namespace: string) => {
    const work = await WorkloadRequests.in(cluster, namespace);
    const first = { name: 'api', containerPort: 7100 };
    const second = { name: 'api', containerPort: 7200 };
    const pods = [
      await createPod(work, { name: 'older', labels: { app: 'shop', track: 'stable' }, ports: [first] }),
      await createPod(work, {
        name: 'newer',
        labels: { app: 'shop', track: 'canary' },
        ports: [second, { name: 'metrics', containerPort: 9102 }],
      }),
    ];
    const service = (name: string, selector: object, targetPort: number | string) =>
      servicesOf(work).create({
        metadata: { name },
        spec: {
          selector,
          publishNotReadyAddresses: true,
          ports: [{ name: 'web', port: 443, targetPort, protocol: 'TCP' }],
        },
      });
    await service('by-number', { track: 'stable' }, 7100);
    await service('by-name', { app: 'shop' }, 'api');
    await service('no-backends', { track: 'retired' }, 7400);
    const [one, two] = pods.map(({ status }) => status.podIP);
    const expected = {
      'by-number': [`${one}:7100`],
      'by-name': [`${one}:7100`, `${two}:7200`].sort(),
      'no-backends': [],
    };
    return { work, pods, expected };
  };

  it('resolve numeric and named target ports per pod in both kinds, and come back after slices are deleted', async () => {
    const { work, pods, expected } = await twoPods('slices-of-pods');
    for (const [service, addresses] of Object.entries(expected)) {
      const wanted = String(addresses);
      await eventually(cluster, async () => String(await inSlices(work, service, pods)) === wanted);
      await eventually(cluster, async () => String(await inEndpoints(work, service, pods)) === wanted);
      expect((await slicesOf(work, service)).length).toBeGreaterThan(0);
    }
    const slices = requestsOf(work, 'discovery.k8s.io/v1/endpointslices');
    for (const { metadata } of await slicesOf(work, 'by-name')) await slices.delete(metadata.name);
    const recreated = String(expected['by-name']);
    await eventually(cluster, async () => String(await inSlices(work, 'by-name', pods)) === recreated);
  });

  const unmatched = {
    metadata: { name: 'wishlist' },
    spec: { selector: { app: 'wishlist' }, ports: [{ name: 'web', port: 443, protocol: 'TCP' }] },
  };

  it('are an empty managed EndpointSlice while no pod is selected, which goes with the Service', async () => {
    const work = await WorkloadRequests.in(cluster, 'no-pods-slices');
    const { name } = unmatched.metadata;
    await servicesOf(work).create(unmatched);
    await eventually(cluster, async () => (await slicesOf(work, name)).length > 0);
    const [slice] = await slicesOf(work, name);
    expect(slice.metadata.labels['endpointslice.kubernetes.io/managed-by']).toBe('endpointslice-controller.k8s.io');
    expect(slice.endpoints ?? []).toEqual([]);
    await servicesOf(work).delete(name);
    await eventually(cluster, async () => (await slicesOf(work, name)).length === 0);
  });

  it('are an Endpoints object even while no pod is selected, which goes with the Service', async () => {
    const work = await WorkloadRequests.in(cluster, 'no-pods-endpoints');
    const { name } = unmatched.metadata;
    await servicesOf(work).create(unmatched);
    await eventually(cluster, async () => !(await endpointsOf(work).isGone(name)));
    await servicesOf(work).delete(name);
    await eventually(cluster, () => endpointsOf(work).isGone(name));
  });

  it('are copied from Endpoints into slices for as long as a client maintains them, without a selector', async () => {
    const work = await WorkloadRequests.in(cluster, 'mirrored');
    const name = 'mainframe';
    const ports = [{ name: 'web', port: 443, protocol: 'TCP' }];
    await servicesOf(work).create({ metadata: { name }, spec: { ports } });
    const mirrors = (expected: string) => async () => {
      const slices = await slicesOf(work, name);
      const addresses = slices.flatMap(({ endpoints, ports: [port] }: ReadObject) =>
        endpoints.map((endpoint: ReadObject) => `${endpoint.addresses}:${port.port}`),
      );
      return String(addresses) === expected;
    };
    const subset = (ip: string) => ({ ports: [{ port: 443 }], addresses: [{ ip }] });
    await endpointsOf(work).create({ metadata: { name }, subsets: [subset('192.0.2.17')] });
    await eventually(cluster, mirrors('192.0.2.17:443'));
    await endpointsOf(work).patch(name, { subsets: [subset('192.0.2.58')] });
    await eventually(cluster, mirrors('192.0.2.58:443'));
    await endpointsOf(work).delete(name);
    await eventually(cluster, async () => (await slicesOf(work, name)).length === 0);
  });

  /** Pods come and go; the service's endpoints are always theirs. */
  const follow = async (work: WorkloadRequests, service: string, expected: () => readonly string[]) => {
    await eventually(cluster, async () => {
      const { items } = await work.pods.list();
      return String(await inEndpoints(work, service, items)) === String([...expected()].sort());
    });
  };

  it('gain and lose an address as each pod starts and is deleted', async () => {
    const work = await WorkloadRequests.in(cluster, 'changing-pods');
    const name = 'storefront';
    const labels = { app: name };
    await servicesOf(work).create({
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 443, targetPort: 443 }] },
    });
    await follow(work, name, () => []);
    const ports = [{ containerPort: 443 }];
    const first = await createPod(work, { name: 'older', labels, ports });
    await follow(work, name, () => [`${first.status.podIP}:443`]);
    const second = await createPod(work, { name: 'newer', labels, ports });
    await follow(work, name, () => [`${first.status.podIP}:443`, `${second.status.podIP}:443`]);
    await work.pods.delete('older', { gracePeriodSeconds: 0 });
    await follow(work, name, () => [`${second.status.podIP}:443`]);
    await work.pods.delete('newer', { gracePeriodSeconds: 0 });
    await follow(work, name, () => []);
  });

  it('list each pod only under the named port that it declares', async () => {
    const work = await WorkloadRequests.in(cluster, 'multiport');
    const name = 'mail';
    const labels = { app: name };
    await servicesOf(work).create({
      metadata: { name },
      spec: {
        selector: labels,
        ports: [
          { name: 'send', port: 25, targetPort: 'smtp' },
          { name: 'fetch', port: 143, targetPort: 'imap' },
        ],
      },
    });
    await follow(work, name, () => []);
    const first = await createPod(work, { name: 'older', labels, ports: [{ name: 'smtp', containerPort: 2525 }] });
    await follow(work, name, () => [`${first.status.podIP}:2525`]);
    const second = await createPod(work, { name: 'newer', labels, ports: [{ name: 'imap', containerPort: 1143 }] });
    await follow(work, name, () => [`${first.status.podIP}:2525`, `${second.status.podIP}:1143`]);
    await work.pods.delete('older', { gracePeriodSeconds: 0 });
    await follow(work, name, () => [`${second.status.podIP}:1143`]);
  });

  it('keep TCP and UDP of one port number apart as the Service drops either', async () => {
    const work = await WorkloadRequests.in(cluster, 'multiprotocol');
    const name = 'gateway';
    const labels = { app: name };
    const tcp = { name: 'tcp', port: 443, protocol: 'TCP' };
    const udp = { name: 'udp', port: 443, protocol: 'UDP' };
    await createPod(work, {
      name: 'older',
      labels,
      ports: [
        { containerPort: 443, protocol: 'TCP' },
        { containerPort: 443, protocol: 'UDP' },
      ],
    });
    await servicesOf(work).create({ metadata: { name }, spec: { selector: labels, ports: [tcp, udp] } });
    const protocols = async (): Promise<string> => {
      const [slice] = await slicesOf(work, name);
      return String((slice?.ports ?? []).map(({ port, protocol }: ReadObject) => `${port}/${protocol}`).sort());
    };
    await eventually(cluster, async () => (await protocols()) === '443/TCP,443/UDP');
    await servicesOf(work).update(name, ({ spec }) => {
      spec.ports = [tcp];
    });
    await eventually(cluster, async () => (await protocols()) === '443/TCP');
    await servicesOf(work).update(name, ({ spec }) => {
      spec.ports = [udp];
    });
    await eventually(cluster, async () => (await protocols()) === '443/UDP');
  });
});

function podAt(pods: readonly ReadObject[], ip: string): ReadObject {
  const pod = pods.find(({ status }) => status.podIP === ip);
  if (pod === undefined) throw new Error(`no pod has the address ${ip}`);
  return pod;
}
