import { expect, it } from '@jest/globals';
import type { EndpointSlice, Namespace, NetworkPolicy, Node, Pod } from '@orrery/api/objects';
import { planIsolation, rangeText } from '@orrery/api/routing';
import { serverSliceLabels } from '@orrery/service';
import { builtInPorts } from './built-in-ports.ts';

const machine = '192.0.2.1';
const slice = (namespace: string, manager: string, address: string, ...ports: object[]) =>
  ({
    metadata: { namespace, labels: { 'endpointslice.kubernetes.io/managed-by': manager } },
    endpoints: [{ addresses: [address] }],
    ports,
  }) as unknown as EndpointSlice;
const slices = [
  slice(
    'kube-system',
    'orrery-dns',
    machine,
    { name: 'dns', protocol: 'UDP', port: 40_001 },
    { name: 'dns-tcp', port: 40_002 },
  ),
  slice('shop', 'orrery-ingress-controller', machine, { name: 'port-80', port: 40_003 }),
  // Written by a user.
  slice('shop', 'orrery-ingress-controller', '10.244.1.9', { name: 'port-81', port: 81 }),
];
const first = { spec: { podCIDR: '10.244.0.0/24' }, status: { addresses: [{ type: 'InternalIP', address: machine }] } };
const system = { namespaceSelector: { matchLabels: { name: 'kube-system' } } };
const kubeDns = { podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } };

function isolationBy(spec: object) {
  const pod = {
    metadata: { namespace: 'shop' },
    spec: { nodeName: 'far', containers: [] },
    status: { podIP: '10.244.1.2' },
  };
  const objects = {
    policies: [{ metadata: { namespace: 'shop' }, spec } as NetworkPolicy],
    pods: [pod as unknown as Pod],
    namespaces: [{ metadata: { name: 'kube-system', labels: { name: 'kube-system' } } } as unknown as Namespace],
    builtIn: builtInPorts(slices, [first as Node], machine),
  };
  return planIsolation(objects, 'far', [])[0];
}

it.each<[string, object[], string]>([
  ['nothing', [], 'UDP 53, TCP 53, TCP 80'],
  ['everything', [{}], ''],
  ['kube-system', [{ to: [system] }], ''],
  ['kube-dns in kube-system', [{ to: [{ ...system, ...kubeDns }] }], 'TCP 80'],
  ['kube-dns in its own namespace', [{ to: [kubeDns] }], 'UDP 53, TCP 53, TCP 80'],
  ['UDP port 53 anywhere', [{ ports: [{ protocol: 'UDP', port: 53 }] }], 'TCP 53, TCP 80'],
  ['the port dns-tcp', [{ ports: [{ port: 'dns-tcp' }] }], 'UDP 53, TCP 80'],
  [
    'the ports that the services are bound to',
    [{ ports: [{ port: 1024, endPort: 65_535 }] }],
    'UDP 53, TCP 53, TCP 80',
  ],
  [
    'port 80 of the machine',
    [{ to: [{ ipBlock: { cidr: `${machine}/32` } }], ports: [{ port: 80 }] }],
    'UDP 53, TCP 53',
  ],
])('egress to %s leaves built-in ports closed', (_, egress, closed) => {
  const { refused = [] } = isolationBy({ policyTypes: ['Egress'], egress }) ?? {};
  expect(refused.map(({ target }) => `${target.protocol} ${target.port}`).join(', ')).toBe(closed);
});

it("with several servers, a Gateway's slice counts at the address of any of them, and no longer at a removed one", () => {
  const dns = slice('kube-system', 'orrery-dns', '192.0.2.2');
  Object.assign(dns.metadata.labels ?? {}, serverSliceLabels);
  const gateways = [machine, '192.0.2.2'].map((address) =>
    slice('shop', 'orrery-ingress-controller', address, { name: 'port-80', port: 40_003 }),
  );
  expect(builtInPorts([dns, ...gateways], [], machine).map(({ address }) => address)).toEqual(['192.0.2.2']);
});

it('ingress from the controller opens a joined node to its machine, directly and through the tunnel', () => {
  const peersOf = (peer: object) =>
    isolationBy({ policyTypes: ['Ingress'], ingress: [{ from: [peer] }] })?.allowed.flatMap(({ peers }) =>
      peers.map(rangeText),
    );
  expect(peersOf(system)).toEqual(['10.244.0.1-10.244.0.1', `${machine}-${machine}`]);
  expect(peersOf({ ...system, ...kubeDns })).toEqual([]);
});
