import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { Namespace, NetworkPolicy, Pod } from '../objects.ts';
import { type AddressRange, covers, merged, rangesOf, rangeText, without } from './address-ranges.ts';
import { planIsolation } from './plan-isolation.ts';

function pod(namespace: string, app: string, nodeName: string, status: object, containerPort = 80): Pod {
  const containers = [{ name: app, ports: [{ name: 'http', containerPort }] }];
  return {
    metadata: { namespace, name: app, labels: { app } },
    spec: { nodeName, containers },
    status,
  } as unknown as Pod;
}

const namespaces = ['shop', 'office'].map((name) => ({ metadata: { name, labels: { name } } }) as unknown as Namespace);
const pods = [
  pod('shop', 'db', 'here', { podIP: '10.0.0.2' }),
  pod('shop', 'web', 'there', { podIP: '10.0.1.2' }, 81),
  pod('shop', 'web', 'there', { podIP: '10.0.1.4', phase: 'Succeeded' }),
  pod('office', 'web', 'there', { podIP: '10.0.1.6' }, 82),
  pod('office', 'db', 'here', { podIP: '10.0.0.3' }),
];
const web = { podSelector: { matchLabels: { app: 'web' } } };
const text = (ranges: readonly AddressRange[]) =>
  ranges.map((range) => rangeText(range).replace(/^(.+)-\1$/, '$1')).join();

/** What policies for all pods of `shop` ask of the node `here`. */
function planned(specs: readonly object[], more: readonly Pod[] = []): string[] {
  const policies = specs.map(
    (spec) =>
      ({
        metadata: { namespace: 'shop' },
        spec: { podSelector: {}, policyTypes: ['Ingress'], ...spec },
      }) as NetworkPolicy,
  );
  return planIsolation({ policies, pods: [...pods, ...more], namespaces }, 'here', ['10.0.0.0/24']).map(
    ({ direction, addresses, allowed }) =>
      [
        `${direction} ${text(addresses)}`,
        ...allowed.map(({ peers, ports = {} }) => [text(peers), ...Object.values(ports)].join(' ')),
      ].join('; '),
  );
}

describe('planIsolation', () => {
  it.each<[string, object[], string]>([
    ['nothing without rules', [{}], 'Ingress 10.0.0.2'],
    [
      'what any policy allows',
      [{ ingress: [{}] }, {}],
      'Ingress 10.0.0.2; 0.0.0.0-255.255.255.255,::-ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff',
    ],
    ['running pods of its namespace', [{ ingress: [{ from: [web] }] }], 'Ingress 10.0.0.2; 10.0.1.2'],
    [
      'pods of another namespace',
      [{ ingress: [{ from: [{ ...web, namespaceSelector: { matchLabels: { name: 'office' } } }] }] }],
      'Ingress 10.0.0.2; 10.0.1.6',
    ],
    [
      'only IPv6 by an IPv6 block',
      [{ ingress: [{ from: [{ ipBlock: { cidr: '::/96', except: ['::/97'] } }] }] }],
      'Ingress 10.0.0.2; ::8000:0-::ffff:ffff',
    ],
    [
      'ports by range, protocol and name',
      [
        {
          ingress: [
            { from: [web], ports: [{ port: 1, endPort: 9 }, { protocol: 'UDP' }, { port: 'http' }, { port: 'none' }] },
          ],
        },
      ],
      'Ingress 10.0.0.2; 10.0.1.2 TCP 1 9; 10.0.1.2 UDP 0 65535; 10.0.1.2 TCP 80 80',
    ],
    [
      "each peer's own port of a name",
      [{ policyTypes: ['Egress'], egress: [{ to: [{ ...web, namespaceSelector: {} }], ports: [{ port: 'http' }] }] }],
      'Egress 10.0.0.2; 10.0.1.2 TCP 81 81; 10.0.1.6 TCP 82 82',
    ],
  ])('allows %s', (_, specs, isolation) => {
    expect(planned(specs)).toEqual([isolation]);
  });

  it('closes the free addresses while an isolated pod has none', () => {
    expect(planned([{}], [pod('shop', 'new', 'here', {})])).toContain('Ingress 10.0.0.0-10.0.0.1,10.0.0.4-10.0.0.255');
    expect(planned([{}], [pod('office', 'new', 'here', {})])).toEqual(['Ingress 10.0.0.2']);
  });
});

it('a block without its exceptions has the addresses that their prefixes say', async () => {
  const block = fc.tuple(fc.nat(255), fc.nat(8));
  const ranges = ([last, free]: [number, number]) => rangesOf(`200.0.0.${last}/${32 - free}`);
  const property = fc.property(block, fc.array(block, { maxLength: 3 }), fc.nat(255), (whole, holes, address) => {
    const has = ([last, free]: [number, number]) => last >> free === address >> free;
    const left = merged(without(ranges(whole), holes.flatMap(ranges)));
    return ranges([address, 0]).some((one) => covers(left, one)) === (has(whole) && !holes.some(has));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
