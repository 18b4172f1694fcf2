import { expect, it } from '@jest/globals';
import { freePodCidr, isPlainBlock } from './plan-pod-cidr.ts';

it.each<[string, string[], string | undefined]>([
  ['10.244.0.0/16', [], '10.244.0.0/24'],
  ['10.244.0.0/16', ['10.244.0.0/24', '10.244.2.0/24'], '10.244.1.0/24'],
  ['10.0.254.0/22', ['10.0.254.0/24', '10.0.255.0/24'], '10.0.252.0/24'],
  ['10.0.0.0/15', ['10.0.0.0/16'], '10.1.0.0/24'],
  ['10.244.0.0/16', ['10.244.0.128/25', '10.244.1.0/24', '10.244.2.0/23'], '10.244.4.0/24'],
  ['10.244.0.0/16', ['10.9.0.0/24', 'fd00::/64'], '10.244.0.0/24'],
  ['10.244.0.0/16', ['010.244.000.0/24'], '10.244.1.0/24'],
  ['fd00::/56', ['10.0.0.0/24', 'fd00::/63'], 'fd00:0:0:2::/64'],
  ['fd00::/64', ['fd00::/80'], undefined],
  ['192.168.5.0/24', [], '192.168.5.0/24'],
  ['192.168.5.0/24', ['192.168.5.0/24'], undefined],
  ['192.168.5.0/25', [], undefined],
])('of %s without %j the next node gets %s', (clusterCidr, taken, expected) => {
  expect(freePodCidr(clusterCidr, new Set(taken))).toBe(expected);
});

it('goes on from an earlier search, past plain blocks and other CIDRs', () => {
  const search = {
    from: '10.244.3.0/24',
    isTaken: (block: string) => ['10.244.3.0/24', '10.244.6.0/24'].includes(block),
  };
  expect(freePodCidr('10.244.0.0/16', new Set(['10.244.4.0/23']), search)).toBe('10.244.7.0/24');
});

it.each([
  ['10.244.1.0/24', true],
  ['fd00:0:0:2::/64', true],
  ['10.244.1.0/25', false],
  ['10.244.1.7/24', false],
  ['010.244.1.0/24', false],
  ['FD00:0:0:2::/64', false],
])('takes %s for a plain block: %s', (cidr, expected) => {
  expect(isPlainBlock(cidr)).toBe(expected);
});
