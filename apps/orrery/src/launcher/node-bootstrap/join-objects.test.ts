import { expect, it } from '@jest/globals';
import type { ClusterSpec } from '@orrery/cluster';
import type { Server } from '../../data-directory/server-list.ts';
import { inheritableLogs, joinObjects, type NodeFacts, nodeFactsKey } from './join-objects.ts';
import { logShippingOf } from './plan-node.ts';

const url = 'http://logs.invalid:3100';
const serverOf = (number: number): Server => ({
  number,
  node: `n${number}`,
  address: `192.0.2.${number}`,
  state: 'member',
});

function writtenBy(writer: number, numbers: number[], spec: ClusterSpec = {}) {
  const ipv6 = { clusterCidr: 'fd00:1::/56', serviceCidr: 'fd00:2::/112', gatewayIp: `2001:db8::${writer}` };
  const network = { clusterCidr: '10.244.0.0/16', serviceCidr: '10.96.0.0/12', gatewayIp: `192.0.2.${writer}`, ipv6 };
  const servers = { generation: 1, lastNumber: Math.max(...numbers), servers: numbers.map(serverOf) };
  return joinObjects({ facts: { network, logs: inheritableLogs(spec) }, apiPort: 6443, authority: '', servers });
}

function factsIn(objects: ReturnType<typeof joinObjects>): NodeFacts {
  const [, , content] = objects.find(([, key]) => key === nodeFactsKey) ?? [];
  return JSON.parse((content as { data: { facts: string } }).data.facts);
}

it("all servers publish the same objects, with the oldest one's address", () => {
  expect(writtenBy(3, [3, 2])).toEqual(writtenBy(2, [2, 3]));
  expect(factsIn(writtenBy(3, [3, 2])).network.gatewayIp).toBe('192.0.2.2');
});

it.each<[number[], ClusterSpec, ClusterSpec, string | undefined]>([
  [[1, 2], { logLoki: url }, {}, url],
  [[1], { logLoki: url }, {}, undefined],
  [[1, 2], { logLoki: url }, { logOtlp: url }, undefined],
  [[1, 2], { logLoki: `${url}?token=secret` }, {}, undefined],
  [[1, 2], { logLoki: url, logConfig: 'logs.yaml' }, {}, undefined],
])('with the servers %j and %j, a worker with %j ships to the Loki at %s', (numbers, spec, own, expected) => {
  expect(logShippingOf(own, factsIn(writtenBy(1, numbers, spec)))?.loki?.url).toBe(expected);
});
