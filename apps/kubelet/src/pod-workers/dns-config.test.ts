import { describe, expect, it } from '@jest/globals';
import type { Pod, PodSpec } from '@orrery/api/objects';
import { dnsConfig, parseResolvConf } from '@orrery/api/routing';
import { testPod } from '../pod-lifecycle/test-pod.fixture.ts';

const machineDns = parseResolvConf('# comment\nnameserver 9.9.9.9\nsearch corp.example\noptions timeout:2\n');
const settings = { clusterDns: ['10.96.0.10'], clusterDomain: 'cluster.local', machineDns };
const clusterFirst = {
  servers: ['10.96.0.10'],
  searches: ['default.svc.cluster.local', 'svc.cluster.local', 'cluster.local', 'corp.example'],
  options: ['ndots:5'],
};

describe('a pod’s DNS configuration', () => {
  const cases: [string, Partial<PodSpec>, object][] = [
    ['ClusterFirst by default', {}, clusterFirst],
    ['the machine’s with Default', { dnsPolicy: 'Default' }, machineDns],
    ['the machine’s on the host’s network', { dnsPolicy: 'ClusterFirst', hostNetwork: true }, machineDns],
    ['ClusterFirstWithHostNet', { dnsPolicy: 'ClusterFirstWithHostNet', hostNetwork: true }, clusterFirst],
    [
      'None: only what the pod says',
      { dnsPolicy: 'None', dnsConfig: { nameservers: ['1.1.1.1'], searches: ['a'], options: [{ name: 'debug' }] } },
      { servers: ['1.1.1.1'], searches: ['a'], options: ['debug'] },
    ],
    [
      'own options replace those of the policy',
      { dnsConfig: { options: [{ name: 'ndots', value: '2' }] } },
      { ...clusterFirst, options: ['ndots:2'] },
    ],
  ];
  it.each(cases)('%s', (_title, spec, expected) => expect(dnsConfig(testPod(spec), settings)).toEqual(expected));
});

it('can keep scoped nameservers to pods on the host network', () => {
  const machineDns = parseResolvConf('nameserver fe80::1%3\nnameserver 192.0.2.1');
  const node = { clusterDns: [], clusterDomain: 'cluster.local', machineDns, skipsScopedNameservers: true };
  const servers = (hostNetwork: boolean) =>
    dnsConfig({ spec: { dnsPolicy: 'Default', hostNetwork } } as Pod, node).servers;
  expect([servers(false), servers(true)]).toEqual([['192.0.2.1'], machineDns.servers]);
});
