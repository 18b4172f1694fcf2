import { expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { qosClass } from './qos-class.ts';

it.each([
  ['Guaranteed', 'Guaranteed'],
  ['high', 'BestEffort'],
])('runs a pod that was created with the QoS class %s as %s', (given, used) => {
  expect(qosClass({ spec: { containers: [{ name: 'a' }] }, status: { qosClass: given } } as Pod)).toBe(used);
});
