import { expect, it } from '@jest/globals';
import { configOfFlags } from './kube-proxy-flags.ts';

it('takes a range for each family, and the host name for the node', () => {
  expect(configOfFlags({ 'cluster-cidr': 'fd00::/56,10.0.0.0/8' }, 'Rack-1')).toMatchObject({
    nodeName: 'rack-1',
    mode: 'iptables',
    clusterCidr: 'fd00::/56',
    secondClusterCidr: '10.0.0.0/8',
  });
});

it.each(['', '10.0.0.0', '10.0.0.0/33', '256.0.0.0/8', '10.0.0.0/8,11.0.0.0/8', '10.0.0.0/8 accept', ':::/8'])(
  'refuses the range "%s"',
  (range) => {
    expect(() => configOfFlags({ 'cluster-cidr': range }, 'a')).toThrow('--cluster-cidr');
  },
);

it('names the modes', () => {
  expect(() => configOfFlags({ 'proxy-mode': 'ebpf' }, 'a')).toThrow('iptables, nftables, ipvs, userspace, not "ebpf"');
});
