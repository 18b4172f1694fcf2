import { expect, it } from '@jest/globals';
import type { Event, Pod } from '@orrery/api/objects';
import { judgePod, type PodStep } from './judge-pod.ts';

const terminal = (state: object) => ({
  initContainerStatuses: [
    { name: 'container', state: { terminated: { exitCode: 0 } } },
    { name: 'terminal', state },
  ],
});
const warning = (reason: string) => [{ reason, message: 'warned' }];

it.each<[PodStep, object, object[], string, string?]>([
  ['claim', {}, warning('FailedScheduling'), 'waiting', 'warned'],
  ['network', {}, warning('FailedMount'), 'waiting', 'warned'],
  ['network', {}, warning('FailedCreatePodSandBox'), 'failed', 'warned'],
  ['network', { podIP: '10.244.0.2' }, warning('FailedCreatePodSandBox'), 'passed'],
  ['terminal', terminal({ terminated: { exitCode: 0 } }), [], 'passed'],
  ['terminal', terminal({ terminated: { exitCode: 1, message: 'not a tty\n' } }), [], 'failed', 'not a tty'],
  ['terminal', terminal({ terminated: { exitCode: 2 } }), [], 'failed', 'the container exited with 2'],
  ['terminal', terminal({ waiting: { reason: 'CreateContainerError', message: 'why' } }), [], 'failed', 'why'],
  ['terminal', terminal({ waiting: { reason: 'PodInitializing' } }), [], 'waiting', 'the container has not started'],
  ['terminal', terminal({ running: {} }), warning('FailedScheduling'), 'waiting', 'the container gets no response'],
  ['service', { ...terminal({}), phase: 'Failed', message: 'evicted' }, [], 'failed', 'evicted'],
])('the step %s with the status %j and the warnings %j is %s', (step, status, warnings, ...[state, detail]) => {
  expect(judgePod(step, { spec: {}, status } as Pod, warnings as Event[])).toEqual({ state, detail });
});
