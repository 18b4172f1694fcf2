import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { sysctlProblem } from '../admission/sysctls.ts';
import { nodeAllocatable } from '../node/node-allocatable.ts';
import { testPod } from '../pod-lifecycle/test-pod.fixture.ts';
import { ConfigurationError } from './configuration-fields.ts';
import { readNodePolicy } from './node-policy.ts';

const wrong: [Record<string, unknown>, string][] = [
  [{ maxPods: 'many' }, 'maxPods must be a whole number from 0, not "many"'],
  [{ evictionHard: { memory: '1Gi' } }, 'evictionHard.memory is no eviction signal'],
  [{ evictionHard: { 'pid.available': '120%' } }, 'must be a quantity or a percentage'],
  [{ evictionSoft: { 'memory.available': '1Gi' } }, 'evictionSoftGracePeriod.memory.available is required'],
  [{ kubeReserved: { cpu: '-1' } }, 'kubeReserved.cpu must be a quantity'],
  [{ allowedUnsafeSysctls: ['vm.*'] }, 'would change the whole machine'],
  [{ cpuManagerPolicy: 'static' }, 'static needs cpu in kubeReserved'],
  [{ reservedSystemCPUs: '0-99999999999' }, 'must be a list such as'],
  [{ registerWithTaints: [{}] }, 'registerWithTaints[0].key is required'],
  [{ shutdownGracePeriodCriticalPods: '5s' }, 'must not be longer'],
];

it.each(wrong)('refuses %j', (document, message) => {
  expect(() => readNodePolicy(document)).toThrow(message);
});

it('names the field, whatever its value is', async () => {
  const names = fc.constantFrom(...wrong.flatMap(([document]) => Object.keys(document)));
  const reads = fc.property(names, fc.jsonValue(), (name, value) => {
    try {
      readNodePolicy({ [name]: value });
    } catch (error) {
      expect(error).toBeInstanceOf(ConfigurationError);
    }
  });
  await fc.assert(reads, { seed: 1, numRuns: 300 });
});

it('keeps reservations, hard thresholds and huge pages from pods', () => {
  const policy = readNodePolicy({
    kubeReserved: { cpu: '500m', memory: '1Gi' },
    systemReserved: { cpu: 1, pid: 100 },
    evictionHard: { 'memory.available': '1Gi', 'nodefs.available': '25%' },
  });
  const capacity = { cpu: '4', memory: '8Gi', 'ephemeral-storage': '100Gi', 'hugepages-2Mi': '2Gi' };
  expect(nodeAllocatable(capacity, policy)).toEqual({
    ...capacity,
    cpu: '2500m',
    memory: '4Gi',
    'ephemeral-storage': '75Gi',
  });
});

it.each([
  ['net/ipv4/tcp_rmem', undefined],
  ['net.core.somaxconn', undefined],
  ['net/ipv4/conf/eth0.1/rp_filter', '"net.ipv4.conf.eth0/1.rp_filter" not allowlisted'],
  ['kernel.shm_rmid_forced', '"kernel.shm_rmid_forced" not allowed with host IPC enabled'],
])('judges the sysctl %s', (name, problem) => {
  const pod = testPod({ hostIPC: true, securityContext: { sysctls: [{ name, value: '1' }] } });
  expect(sysctlProblem(pod, ['net.core.*'])).toBe(problem);
});
