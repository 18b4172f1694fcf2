import { expect, it } from '@jest/globals';
import type { EndpointSlice } from '@orrery/api/objects';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { type PortState, serverSliceLabels } from '@orrery/service';
import { ServerEndpoints } from './server-endpoints.ts';

const slice = (address: string, namespace = 'kube-system') =>
  ({
    metadata: { namespace, labels: serverSliceLabels },
    endpoints: [{ addresses: [address] }],
    ports: [{ protocol: 'UDP', port: 4000 }, { port: 4001 }],
  }) as unknown as EndpointSlice;
const slices = ['a', 'b', 'c'].map((address) => slice(address));

async function inNetwork(states: Record<string, PortState>) {
  const time = new VirtualTime();
  const probed = new Set<string>();
  const servers = new ServerEndpoints(virtualHost({ time, seed: 1 }), async (address, port) => {
    probed.add(`${address}:${port}`);
    return states[address] ?? 'open';
  });
  servers.update([...slices, slice('elsewhere', 'shop')]);
  await time.advance('1s');
  const used = () =>
    servers
      .withoutDead(slices)
      .flatMap(({ endpoints }) => endpoints?.[0]?.addresses ?? [])
      .join('');
  return { time, servers, probed, used };
}

it.each<[Record<string, PortState>, string, boolean, string[]]>([
  [{}, 'abc', true, []],
  [{ a: 'unreachable' }, 'bc', true, ['a']],
  [{ a: 'stalled', b: 'stalled' }, 'c', true, []],
  [{ a: 'stalled', b: 'stalled', c: 'stalled' }, 'abc', true, []],
  [{ a: 'stalled', b: 'stalled', c: 'unreachable' }, 'ab', true, ['c']],
  [{ a: 'closed', b: 'closed' }, 'c', true, []],
  [{ a: 'unreachable', b: 'unreachable' }, 'c', false, []],
  [{ a: 'unreachable', b: 'unreachable', c: 'unreachable' }, 'abc', false, []],
])(
  'with %j, traffic goes to %s, the quorum is %s, and connections to %j are reset once',
  async (states, expected, quorum, lost) => {
    const { servers, used } = await inNetwork(states);
    expect([used(), servers.reachesQuorum]).toEqual([expected, quorum]);
    expect([servers.takeLost().map(({ address }) => address), servers.takeLost()]).toEqual([lost, []]);
  },
);

it('a server that comes back is used again', async () => {
  const states: Record<string, PortState> = { a: 'unreachable' };
  const { time, used } = await inNetwork(states);
  states.a = 'open';
  await time.advance('1s');
  expect(used()).toBe('abc');
});

it("a slice in a user's namespace cannot aim probes at other hosts", async () => {
  expect([...(await inNetwork({})).probed]).toEqual(['a:4001', 'b:4001', 'c:4001']);
});
