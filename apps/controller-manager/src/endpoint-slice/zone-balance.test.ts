import { expect, it } from '@jest/globals';
import type { Node } from '@orrery/api/objects';
import { withZoneHints } from './zone-balance.ts';

it.each([
  ['an even spread', { a: '2', b: '2', c: '2' }, 'abc', 'abc'],
  ['a zone without endpoints', { a: '2', b: '2' }, 'aaaa', 'aabb'],
  ['a large zone', { a: '1500m', b: '500m' }, 'aabb', 'aaba'],
  ['an endpoint that would be overloaded', { a: '2', b: '2' }, 'aab', ''],
  ['one zone', { a: '2' }, 'aa', ''],
  ['a node without a zone', { a: '2', b: '2', '': '2' }, 'aaabbb', ''],
])('hints for %s', (_, processors, zones, hinted) => {
  const nodes: unknown = Object.entries(processors).map(([zone, cpu]) => ({
    metadata: { labels: { 'topology.kubernetes.io/zone': zone } },
    status: { allocatable: { cpu }, conditions: [{ type: 'Ready', status: 'True' }] },
  }));
  const endpoints = [...zones].map((zone, index) => ({
    endpoint: {
      addresses: [`10.0.0.${index}`],
      zone,
      conditions: { ready: true },
      hints: { forZones: [{ name: 'x' }] },
    },
    ports: [],
  }));
  expect(
    withZoneHints(endpoints, nodes as Node[])
      .map(({ endpoint }) => endpoint.hints?.forZones?.[0]?.name)
      .join(''),
  ).toBe(hinted);
});
