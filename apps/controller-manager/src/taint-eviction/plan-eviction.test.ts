import { expect, it } from '@jest/globals';
import { toleratedTime } from './plan-eviction.ts';

const taints = ['a', 'b'].map((key) => ({ key, effect: 'NoExecute' }));
const toleration = (key: string, tolerationSeconds?: number) => ({ key, operator: 'Exists', tolerationSeconds });

it.each([
  { name: 'one taint is not tolerated', tolerations: [toleration('a')], expected: undefined },
  { name: 'tolerated for ever', tolerations: [toleration('')], expected: Number.POSITIVE_INFINITY },
  { name: 'the shortest time counts', tolerations: [toleration('a', 30), toleration('b', 300)], expected: 30_000 },
  { name: 'a negative time is none', tolerations: [toleration('', -5)], expected: 0 },
])('$name', ({ tolerations, expected }) => {
  expect(toleratedTime(taints, tolerations)).toBe(expected);
});
