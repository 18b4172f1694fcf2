import { expect, it } from '@jest/globals';
import { type Claim, chooseAddress, poolOf } from './choose-address.ts';

const cidr = '10.0.0.0/24';
const [fresh, holder, wisher] = [{ held: [] }, { held: ['10.0.0.1'] }, { held: [], wished: '10.0.0.1' }];
const everyone = Array.from({ length: 254 }, (_, index) => ({ held: [`10.0.0.${index + 1}`] }));

it.each<[string, Claim, Claim[], string | undefined]>([
  ['keeps an address', holder, [wisher], '10.0.0.1'],
  ['gives out the first free one', fresh, [holder], '10.0.0.2'],
  ['gives out the last one', fresh, everyone.slice(0, -1), '10.0.0.254'],
  ['holds back an address that is asked for', fresh, [wisher], '10.0.0.2'],
  ['follows a new wish', { ...holder, wished: '10.0.0.9' }, [], '10.0.0.9'],
  ["leaves another's address alone", { held: ['192.0.2.1'] }, [], undefined],
  ['leaves a host name alone', { held: [''] }, [], undefined],
])('chooseAddress %s', (_, claim, others, expected) => {
  expect(chooseAddress(claim, others, cidr)).toBe(expected);
});

it('a pool smaller than /24 has only its own addresses', () => {
  expect(poolOf('192.0.2.228/30')).toEqual(['192.0.2.229', '192.0.2.230']);
});

it.each<[string, Claim, Claim[]]>([
  ['loadBalancerIP 10.0.0.1 is taken by another service', wisher, [holder]],
  ['loadBalancerIP default is no address of 10.0.0.0/24', { held: [], wished: 'default' }, []],
  ['all addresses of 10.0.0.0/24 are taken', fresh, everyone],
])('chooseAddress says: %s', (message, claim, others) => {
  expect(() => chooseAddress(claim, others, cidr)).toThrow(message);
});
