import { expect, it } from '@jest/globals';
import { didYouMean } from './did-you-mean.ts';

const known = ['virtual', 'serviceCidr', 'scheduler', 'storage-1', 'storage-2', 'bus'];

it.each([
  ['vitual', '; did you mean "virtual"?'],
  ['serviceCIDR', '; did you mean "serviceCidr"?'],
  ['kube-scheduler', '; did you mean "scheduler"?'],
  ['storage', '; did you mean "storage-1" or "storage-2"?'],
  ['kubelet', ''],
  ['', ''],
  [undefined, ''],
])('suggests for %j: %j', (name, suggestion) => {
  expect(didYouMean(name, known)).toBe(suggestion);
});
