import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Deployment, EndpointSlice, Namespace, Node, Pod, ReplicaSet, Service } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';

/** What a cluster does must not depend on the bus below it. The tests of a bus share one cluster, and work on names of their own. */
describe.each([
  ['the memory bus', 'memory'],
  ['NATS [needs nats-server]', 'nats'],
] as const)('a cluster in real time on %s', (_name, bus) => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await startCluster({ bus, time: 'real', nodes: 2 });
  });
  afterAll(() => cluster.close());

  const ready = (name: string, replicas: number) =>
    cluster.waitFor(
      Deployment,
      { namespace: 'default', name },
      (object) => object?.status.readyReplicas === replicas && object.status.replicas === replicas,
    );
  const podsOf = (all: Pod[], name: string) => all.filter(({ metadata }) => metadata.labels?.app === name);

  it('has ready nodes with addresses for their pods', async () => {
    const nodes = await cluster.waitForAll(
      Node,
      (all) =>
        all.length === 2 &&
        all.every((node) => node.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')),
    );
    expect(nodes.map((node) => node.spec.podCIDR).sort()).toEqual(['10.244.0.0/24', '10.244.1.0/24']);
  });

  it('runs, scales, rolls and removes a deployment', async () => {
    const name = 'rolled';
    const key = { namespace: 'default', name };
    await cluster.api.create(Deployment, deployment(name, 3));
    await ready(name, 3);
    await cluster.api.patch(Deployment, key, { type: 'merge', body: { spec: { replicas: 5 } } });
    await ready(name, 5);
    const spec = { template: { spec: { containers: [{ name: 'web', image: 'hello:2' }] } } };
    await cluster.api.patch(Deployment, key, { type: 'strategic', body: { spec } });
    await cluster.waitForAll(Pod, (all) => {
      const pods = podsOf(all, name);
      return pods.length === 5 && pods.every((pod) => pod.spec.containers[0]?.image === 'hello:2');
    });
    await cluster.api.delete(Deployment, key);
    await cluster.waitForAll(ReplicaSet, (all) => all.every(({ metadata }) => metadata.labels?.app !== name));
    const left = await cluster.waitForAll(Pod, (all) => podsOf(all, name).length === 0);
    expect(podsOf(left, name)).toEqual([]);
  });

  it('lists the ready pods of a service in its endpoint slice', async () => {
    const name = 'served';
    await cluster.api.create(Service, {
      metadata: { name, namespace: 'default' },
      spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] },
    });
    await cluster.api.create(Deployment, deployment(name, 3));
    const isOfService = (slice: EndpointSlice) => slice.metadata.labels?.['kubernetes.io/service-name'] === name;
    const readyIn = (slice: EndpointSlice) => slice.endpoints?.filter(({ conditions }) => conditions?.ready).length;
    // The empty placeholder slice is deleted just after the first one with ports is created.
    const slices = await cluster.waitForAll(EndpointSlice, (all) => {
      const own = all.filter(isOfService);
      return own.length > 0 && own.every((slice) => readyIn(slice) === 3);
    });
    expect(slices.filter(isOfService).map((slice) => slice.addressType)).toEqual(['IPv4']);
  });

  it('removes a namespace with everything in it', async () => {
    const namespace = { namespace: '', name: 'short-lived' };
    const isInside = ({ metadata }: Pod) => metadata.namespace === namespace.name;
    await cluster.api.create(Namespace, { metadata: { name: namespace.name }, spec: {} });
    await cluster.api.create(Deployment, {
      ...deployment('hello', 1),
      metadata: { name: 'hello', namespace: namespace.name },
    });
    await cluster.waitForAll(Pod, (all) => all.some((pod) => isInside(pod) && pod.status.phase === 'Running'));
    await cluster.api.delete(Namespace, namespace);
    await cluster.waitFor(Namespace, namespace, (object) => object === undefined);
    expect((await cluster.waitForAll(Pod, () => true)).filter(isInside)).toEqual([]);
  });

  it.each(['storage-1', 'apiserver-1', 'controller-manager-1', 'scheduler-1', 'kubelet-node-1'])(
    'heals when %s stops and starts again',
    async (unit) => {
      const name = `with-${unit}`;
      await cluster.api.create(Deployment, deployment(name, 2));
      await ready(name, 2);
      await cluster.stop(unit);
      await cluster.start(unit);
      await cluster.api.patch(
        Deployment,
        { namespace: 'default', name },
        { type: 'merge', body: { spec: { replicas: 4 } } },
      );
      const healed = await ready(name, 4);
      expect(healed?.spec.replicas).toBe(4);
    },
  );
});
