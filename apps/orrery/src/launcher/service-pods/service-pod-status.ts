import type { ContainerStatus, Pod } from '@orrery/api/objects';
import type { UnitStatus } from '@orrery/cluster/basics';

type PodStatus = Pod['status'];
type States = Pick<ContainerStatus, 'state' | 'lastState'>;

/** The pod's status for what its service does at `now`. Times stay as they are while nothing changes. There is no pod IP, so no Service selects the pod. */
export function servicePodStatus(pod: Pod, unit: UnitStatus, now: string): PodStatus {
  const { status, spec } = pod;
  const before = status.containerStatuses?.[0];
  const isRunning = unit.state === 'running';
  const ready = isRunning && unit.healthy;
  const problem = !ready && { reason: 'ContainersNotReady', message: unit.message || `the service is ${unit.state}` };
  const condition = (type: string, isTrue: boolean, cause?: object | false) => {
    const known = status.conditions?.find((one) => one.type === type);
    const value = isTrue ? 'True' : 'False';
    const lastTransitionTime = (known?.status === value && known.lastTransitionTime) || now;
    return { type, status: value, lastTransitionTime, ...cause };
  };
  const container = {
    name: unit.service,
    image: spec.containers[0]?.image ?? '',
    imageID: '',
    ready,
    started: isRunning,
    restartCount: unit.restarts ?? 0,
    ...statesOf(unit, before, now),
  };
  return {
    ...status,
    phase: 'Running',
    startTime: status.startTime ?? now,
    conditions: [
      condition('Initialized', true),
      condition('Ready', ready, problem),
      condition('ContainersReady', ready, problem),
      condition('PodScheduled', true),
    ],
    containerStatuses: [container],
  };
}

function statesOf(
  { state, restarts = 0, lastExitCode = 0 }: UnitStatus,
  before: ContainerStatus | undefined,
  now: string,
): States {
  const isSameRun = before?.restartCount === restarts;
  const startedAt = before?.state?.running?.startedAt;
  const known = before?.state?.terminated ?? (before?.state?.waiting && before.lastState?.terminated);
  const times =
    known && (isSameRun || state === 'running') ? known : { ...(startedAt && { startedAt }), finishedAt: now };
  const ended = { ...times, exitCode: lastExitCode, reason: lastExitCode === 0 ? 'Stopped' : 'Error' };
  switch (state) {
    case 'running':
      if (isSameRun && startedAt) return { state: before.state, lastState: before.lastState };
      return { state: { running: { startedAt: now } }, lastState: restarts > 0 ? { terminated: ended } : {} };
    case 'restarting':
      return { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: ended } };
    case 'stopped':
      return { state: { terminated: ended }, lastState: {} };
  }
}
