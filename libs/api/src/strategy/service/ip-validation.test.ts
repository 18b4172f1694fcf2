import { expect, it } from '@jest/globals';
import { validateIp } from './ip-validation.ts';

it.each([
  ['10.9.8.7', []],
  ['64:ff9b::1.2.3.4', []],
  ['::ffff:1', []],
  ['::ffff:1.2.3.4', ['must not be an IPv4-mapped IPv6 address']],
  ['1.2.3.4::', ['must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)']],
  ['010.9.8.7', ['must not have leading 0s']],
])('the address %s has the errors %j', (ip, errors) => {
  expect(validateIp(ip, 'ip').map(({ detail }) => detail)).toEqual(errors);
});
