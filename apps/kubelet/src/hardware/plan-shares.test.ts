import { expect, it } from '@jest/globals';
import type { PodSpec } from '@orrery/api/objects';
import { readNodePolicy } from '../configuration/node-policy.ts';
import { simulatedMachine } from '../node/machine.ts';
import { testContainer, testPod } from '../pod-lifecycle/test-pod.fixture.ts';
import { planShares } from './plan-shares.ts';
import { idsOf, machineStock } from './stock.ts';

const gpu = 'example.com/gpu';
const wants = (name: string, cpu: string, more = {}) =>
  testContainer(name, { resources: { limits: { cpu, memory: '1Gi', ...more } } });

/** `CPUs/memory nodes` of each container, on two NUMA nodes of four CPUs; CPU 0 is reserved, and the second node has a device. */
async function planned(spec: Partial<PodSpec>, settings = {}): Promise<string[]> {
  const policy = readNodePolicy({
    cpuManagerPolicy: 'static',
    memoryManagerPolicy: 'Static',
    kubeReserved: { cpu: '500m' },
    topologyManagerPolicy: 'best-effort',
    ...settings,
  });
  const whole = new Map(machineStock((await simulatedMachine.topology?.()) ?? [], policy)).set(gpu, [
    { id: 'g', amount: 1, numaNodes: [1] },
  ]);
  const { byContainer } = await planShares(testPod(spec), {
    whole,
    free: whole,
    policy: policy.hardware,
    preferred: async () => [],
  });
  return [...byContainer.values()].map((shares) => `${idsOf(shares, 'cpu')}/${idsOf(shares, 'memory')}`);
}

it.each<[string, Partial<PodSpec>, string[]]>([
  [
    'whole cores, and single CPUs from broken ones',
    { containers: [wants('a', '2'), wants('b', '1')] },
    ['2,3/0', '1/0'],
  ],
  ['no CPUs for a fraction', { containers: [wants('a', '1500m')] }, ['/0']],
  ['nothing in a Burstable pod', { containers: [wants('a', '1'), testContainer('b')] }, ['/', '/']],
  ['what is near the device', { containers: [wants('a', '1', { [gpu]: '1' })] }, ['4/1']],
  ["an init container's again", { initContainers: [wants('i', '2')], containers: [wants('a', '1')] }, ['2,3/0', '2/0']],
  [
    "not a sidecar's",
    { initContainers: [{ ...wants('i', '2'), restartPolicy: 'Always' }], containers: [wants('a', '2')] },
    ['2,3/0', '4,5/1'],
  ],
])('gives %s', async (_, spec, shares) => {
  expect(await planned(spec)).toEqual(shares);
});

it('keeps a pod together where that is the scope', async () => {
  expect(await planned({ containers: [wants('a', '2'), wants('b', '2')] }, { topologyManagerScope: 'pod' })).toEqual([
    '4,5/1',
    '6,7/1',
  ]);
});

it.each([
  ['single-numa-node', '5', 'Topology locality'],
  ['restricted', '5', 'Topology locality'],
  ['best-effort', '8', 'requested=8, available=7'],
])('%s refuses %s CPUs', async (topologyManagerPolicy, cpus, message) => {
  await expect(planned({ containers: [wants('a', cpus)] }, { topologyManagerPolicy })).rejects.toThrow(message);
});
