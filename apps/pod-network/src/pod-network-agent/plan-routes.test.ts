import { expect, it } from '@jest/globals';
import type { Node } from '@orrery/api/objects';
import { planRoutes } from './plan-routes.ts';

function node(addresses: string, podCidrs: string): Node {
  const status = { addresses: addresses.split(',').map((address) => ({ type: 'InternalIP', address })) };
  return { spec: { podCIDRs: podCidrs.split(',') }, status } as Node;
}

const own = node('192.0.2.1,fd01::1', '10.0.0.0/24,fd00::/64');
const both = '10.0.1.0/24,fd00:0:0:1::/64';

it.each([
  ['on the link is the next hop', '192.0.2.2,fd01::2', both, ['192.0.2.2', 'fd01::2']],
  ['behind a router gets a tunnel', '198.51.100.2,fd02::2', both, ['tunnel 198.51.100.2']],
  ['whose IPv6 is elsewhere gets a tunnel', '192.0.2.2,fd02::2', both, ['tunnel 192.0.2.2']],
  ['with our address gets no route', '192.0.2.1', both, []],
  ['whose range overlaps ours gets none', '192.0.2.2', '10.0.0.128/25', []],
  ["whose range is not the cluster's gets none", '192.0.2.2', '128.0.0.0/1', []],
  ['whose address is other text gets none', '198.51.100.2\nlink', both, []],
])('a node %s', (_, addresses, cidrs, ways) => {
  const { direct, tunneled } = planRoutes(
    [own, node(addresses, cidrs)],
    own,
    ['10.0.0.0/16', 'fd00::/56'],
    ['192.0.2.1/24', 'fd01::1/64'],
  );
  expect([...direct.values(), ...tunneled.map(({ address }) => `tunnel ${address}`)]).toEqual(ways);
});
