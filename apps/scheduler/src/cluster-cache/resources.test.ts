import { describe, expect, it } from '@jest/globals';
import { type Pod, podRequestsInUse } from '@orrery/api/objects';
import { podRequests } from './resources.ts';

const requesting = (name: string, cpu: string) => ({ name, resources: { requests: { cpu } } });
const pending = (reason: string) => [{ type: 'PodResizePending', status: 'True', reason }];
const grown = { containers: [requesting('app', '4')] };
const running = [requesting('app', '1')];
const initStatus = { initContainerStatuses: [requesting('init', '8')] };

describe('the scheduler and quotas count the same CPU requests', () => {
  it.each<[string, number, object, object]>([
    ['a deferred resize', 4000, grown, { containerStatuses: running, conditions: pending('Deferred') }],
    ['an infeasible resize', 1000, grown, { containerStatuses: running, conditions: pending('Infeasible') }],
    [
      'a status without resources',
      4000,
      grown,
      { containerStatuses: [{ name: 'app' }], conditions: pending('Infeasible') },
    ],
    ['a shrink in progress', 6000, grown, { containerStatuses: [requesting('app', '6')] }],
    ['the status of an init container', 4000, { ...grown, initContainers: [requesting('init', '1')] }, initStatus],
    [
      'the status of a sidecar',
      12_000,
      { ...grown, initContainers: [{ ...requesting('init', '1'), restartPolicy: 'Always' }] },
      initStatus,
    ],
  ])('with %s: %dm', (_, cpuMilli, spec, status) => {
    const pod = { metadata: { name: 'web' }, spec, status } as Pod;
    expect(podRequests(pod).stated.cpuMilli).toBe(cpuMilli);
    expect(podRequestsInUse(pod).get('cpu')?.milliValue()).toBe(cpuMilli);
  });
});
