import { describe, expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import type { UnitStatus } from '@orrery/cluster/basics';
import { servicePodStatus } from './service-pod-status.ts';

const running: UnitStatus = {
  service: 'dns',
  instance: 'dns-1',
  state: 'running',
  processId: 7,
  healthy: true,
  message: '',
  version: '1',
  restarts: 0,
};
const killed: UnitStatus = { ...running, state: 'restarting', healthy: false, lastExitCode: 137 };
const back: UnitStatus = { ...running, restarts: 1, lastExitCode: 137 };
const stopped: UnitStatus = { ...running, state: 'stopped', healthy: false };

/** The n-th observation is made at the time `tN`. Each is made twice, and the second must change nothing. */
function statusAfter(...observed: UnitStatus[]): Pod['status'] {
  let pod = { spec: { containers: [{ name: 'dns', image: 'dns' }] }, status: {} } as Pod;
  for (const [index, unit] of observed.entries()) {
    pod = { ...pod, status: servicePodStatus(pod, unit, `t${index}`) };
    expect(servicePodStatus(pod, unit, 'later')).toEqual(pod.status);
  }
  return pod.status;
}

describe("the status of a service's mirror pod", () => {
  const crash = { terminated: { exitCode: 137, reason: 'Error', startedAt: 't0', finishedAt: 't1' } };

  it.each<[string, UnitStatus[], object]>([
    ['running', [running], { ready: true, restartCount: 0, state: { running: { startedAt: 't0' } } }],
    [
      'killed',
      [running, killed],
      { ready: false, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: crash },
    ],
    [
      'restarted',
      [running, killed, back],
      { restartCount: 1, state: { running: { startedAt: 't2' } }, lastState: crash },
    ],
    ['restarted between two polls', [running, back], { state: { running: { startedAt: 't1' } }, lastState: crash }],
    ['stopped', [running, stopped], { ready: false, state: { terminated: { reason: 'Stopped', finishedAt: 't1' } } }],
  ])('shows a service that is %s', (_title, observed, container) => {
    expect(statusAfter(...observed).containerStatuses).toMatchObject([container]);
  });

  it('says why a running service is not ready', () => {
    const { conditions } = statusAfter(running, { ...running, healthy: false, message: 'no quorum' });
    expect(conditions).toMatchObject([
      { type: 'Initialized', status: 'True' },
      { type: 'Ready', status: 'False', message: 'no quorum', lastTransitionTime: 't1' },
      { type: 'ContainersReady', status: 'False' },
      { type: 'PodScheduled', status: 'True', lastTransitionTime: 't0' },
    ]);
  });
});
