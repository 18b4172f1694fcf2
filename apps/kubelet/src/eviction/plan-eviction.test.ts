import { expect, it } from '@jest/globals';
import { readNodePolicy } from '../configuration/node-policy.ts';
import { testContainer, testPod } from '../pod-lifecycle/test-pod.fixture.ts';
import { evictionOrder } from './plan-eviction.ts';
import type { PodConsumption } from './pod-consumption.ts';
import { PressureGauge } from './pressure-gauge.ts';

function using(name: string, used: number, request: number, priority = 0): PodConsumption {
  const containers = [testContainer('web', { resources: { requests: { memory: `${request}` } } })];
  const total = { memory: used, pids: used, inodes: 0, 'ephemeral-storage': 0 };
  return { pod: testPod({ containers, priority }, { name }), total, containers: new Map(), emptyDirBytes: new Map() };
}

it.each([
  ['memory', 'far-over over important within'],
  ['pids', 'within over far-over important'],
] as const)('orders pods for %s', (resource, order) => {
  const pods = [
    using('within', 90, 100),
    using('critical', 500, 0, 2e9),
    using('important', 200, 0, 5),
    using('over', 60, 50),
    using('far-over', 40, 0),
  ];
  expect(
    evictionOrder(pods, resource)
      .map(({ pod }) => pod.metadata.name)
      .join(' '),
  ).toBe(order);
});

it('waits out the grace period of a soft threshold, reclaims its minimum, and keeps the condition a while longer', () => {
  const of = (value: string) => ({ 'memory.available': value });
  const { eviction } = readNodePolicy({
    evictionSoft: of('100'),
    evictionSoftGracePeriod: of('2s'),
    evictionMinimumReclaim: of('50'),
    evictionPressureTransitionPeriod: '2s',
  });
  const gauge = new PressureGauge(eviction);
  const seen = [100, 90, 120, 90, 90, 90, 120, 150, 150].map((available, second) => {
    const { need, pressures } = gauge.observe({ 'memory.available': { available, capacity: 1000 } }, second * 1000);
    return need ? 'evict' : pressures.length;
  });
  expect(seen).toEqual([0, 1, 1, 1, 1, 'evict', 'evict', 1, 0]);
});
