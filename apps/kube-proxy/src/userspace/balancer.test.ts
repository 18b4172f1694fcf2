import { expect, it } from '@jest/globals';
import { Balancer } from './balancer.ts';

it('keeps a client with its target until it has been silent for the timeout', () => {
  let now = 0;
  const balancer = new Balancer(() => now);
  balancer.configure({ targets: [1, 2].map((port) => ({ ip: '10.0.0.1', port })), affinitySeconds: 10 });
  const picks = [0, 9000, 18_000, 28_000].map((time) => {
    now = time;
    return balancer.pick('client')?.port;
  });
  expect(picks).toEqual([1, 1, 1, 2]);
});
