import { afterEach, expect, it } from '@jest/globals';
import { Event, Node } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';
import { conditionOf, NodePods, nodeKey } from './node-pods.fixture.ts';

const nodes = 11;
let cluster: TestCluster;
afterEach(() => cluster.close());

async function podCidrs(): Promise<Record<string, string | undefined>> {
  const { items } = await cluster.api.list(Node);
  return Object.fromEntries(items.map(({ metadata, spec }) => [metadata.name, spec.podCIDR]));
}

it('registers the nodes of a large cluster Ready, and leaves later CIDRs to the controller', async () => {
  cluster = await startQuietCluster({ nodes });
  await cluster.settle();
  const blocks = Array.from({ length: nodes }, (_, at) => [`node-${at + 1}`, `10.244.${at}.0/24`]);
  expect(await podCidrs()).toEqual(Object.fromEntries(blocks));
  for (const { metadata, spec, status } of (await cluster.api.list(Node)).items) {
    expect(metadata.annotations?.['node.alpha.kubernetes.io/ttl']).toBe('0');
    expect([spec.taints, conditionOf(status, 'Ready')?.status]).toEqual([undefined, 'True']);
  }
  const verbs = cluster.metrics('apiserver-1').match(/(?<=^apiserver_request_total\{verb=")\w+(?=.*"nodes")/gm);
  expect(verbs?.sort()).toEqual(['LIST', 'POST']);
  const events = (await cluster.api.list(Event)).items.filter(({ involvedObject }) => involvedObject.name === 'node-2');
  expect(events.map(({ reason }) => reason).sort()).toEqual(['NodeReady', 'RegisteredNode', 'Starting']);
  const pods = new NodePods(cluster);
  await pods.create('web', {}, { nodeName: 'node-3' });
  expect((await pods.statusAfter('1s', 'web')).podIP).toMatch(/^10\.244\.2\./);

  await cluster.api.delete(Node, nodeKey);
  await cluster.settle();
  const other = await cluster.api.create(Node, { metadata: { name: 'other' } });
  expect(other.spec.taints).toEqual([{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }]);
  await cluster.time.advance('15s');
  expect(await podCidrs()).toMatchObject({ other: '10.244.0.0/24', 'node-1': '10.244.11.0/24' });

  const before = await podCidrs();
  const original = cluster;
  cluster = await original.fork();
  await original.close();
  await cluster.settle();
  expect(await podCidrs()).toEqual(before);
});

it('assigns no CIDR without the node-ipam controller', async () => {
  cluster = await startQuietCluster({ nodes, controllers: ['*', '-node-ipam-controller'] });
  expect(Object.values(await podCidrs())).toEqual(Array(nodes).fill(undefined));
});
