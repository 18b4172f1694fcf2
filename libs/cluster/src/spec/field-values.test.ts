import { expect, it } from '@jest/globals';
import { specOfFlags } from './spec-flags.ts';

it('--tls-san takes names and addresses, and --load-balancer-cidr a small network', () => {
  const tlsSans = ['api.example.org', '*.example.org', '192.0.2.9', '2001:db8::9'];
  const loadBalancerCidr = '192.0.2.224/28';
  expect(specOfFlags({ 'tls-san': tlsSans, 'load-balancer-cidr': loadBalancerCidr })).toEqual({
    tlsSans,
    loadBalancerCidr,
  });
});

it.each([
  ...['a b', '192.0.2', '192.0.2.256', '192.0.2.9:6443', 'https://api'].map((value) => ['tls-san', value]),
  ...['192.0.2.0', '192.0.2.1/28', '192.0.0.0/16', '192.0.300.0/24'].map((value) => ['load-balancer-cidr', value]),
])('--%s rejects %s', (flag, value) => {
  expect(() => specOfFlags({ [flag]: value })).toThrow(`--${flag} must be`);
});
