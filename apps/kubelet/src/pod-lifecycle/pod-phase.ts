import { type ContainerStatus, isSidecar, type Pod, sidecarsOf } from '@orrery/api/objects';
import { asksForRestart, findContainer, initContainersOf, isTerminating } from './pod-shape.ts';

export type PodPhase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

export interface PhaseInput {
  readonly pod: Pod;
  readonly main: readonly ContainerStatus[];
  readonly init: readonly ContainerStatus[];
  /** Nothing will be started any more, whatever the restart policy says. */
  readonly ended: boolean;
}

/** Where the pod stands in its life, from its containers' statuses; upstream's rules. */
export function podPhase({ pod, main, init, ended }: PhaseInput): PodPhase {
  const initialization = initializationState(pod, init);
  if (initialization === 'failed' && (ended || !comesBack(pod, failedInit(pod, init)))) return 'Failed';
  const counts = count(main);
  const pendingInit = initialization !== 'done' && counts.running + counts.stopped === 0;
  if (pendingInit && !ended) return 'Pending';
  if (counts.waiting > 0 && !ended) return 'Pending';
  const hasRunningSidecar = init.some(({ state }) => state?.running);
  if (counts.running > 0 || hasRunningSidecar) return 'Running';
  if (counts.stopped === 0) return ended ? 'Failed' : 'Pending';
  if (!ended && comesBack(pod, main)) return 'Running';
  return counts.succeeded === counts.stopped && counts.waiting === 0 ? 'Succeeded' : 'Failed';
}

/** One of these containers has stopped and is to be started again. */
function comesBack(pod: Pod, statuses: readonly ContainerStatus[]): boolean {
  return statuses.some(({ name, state, lastState }) => {
    const [container, end] = [findContainer(pod, name), state?.terminated ?? lastState?.terminated];
    if (container === undefined || end === undefined) return false;
    return state?.waiting !== undefined || asksForRestart(pod, container, end.exitCode);
  });
}

function failedInit(pod: Pod, statuses: readonly ContainerStatus[]): ContainerStatus[] {
  const sidecars = sidecarsOf(pod.spec);
  return statuses.filter(
    ({ name, state }) => state?.terminated?.exitCode && !sidecars.some((one) => one.name === name),
  );
}

function count(statuses: readonly ContainerStatus[]) {
  const counts = { running: 0, waiting: 0, stopped: 0, succeeded: 0 };
  for (const { state, lastState } of statuses) {
    if (state?.running) counts.running++;
    else if (state?.terminated) {
      counts.stopped++;
      if (state.terminated.exitCode === 0) counts.succeeded++;
    } else if (lastState?.terminated) counts.stopped++;
    else counts.waiting++;
  }
  return counts;
}

function initializationState(pod: Pod, statuses: readonly ContainerStatus[]): 'done' | 'pending' | 'failed' {
  let state: 'done' | 'pending' = 'done';
  for (const [index, container] of initContainersOf(pod).entries()) {
    const status = statuses[index];
    const terminated = status?.state?.terminated;
    if (!isSidecar(container) && terminated && terminated.exitCode !== 0) return 'failed';
    if (isSidecar(container) ? !status?.started : !terminated) state = 'pending';
  }
  return state;
}

/** Whether the pod was deleted before all its containers had started. Upstream then changes its phase, and leaves its conditions. */
export function endedWhilePending({ pod, main, init, ended }: PhaseInput): boolean {
  if (!ended || !isTerminating(pod) || pod.status.reason || main.every(({ containerID }) => containerID)) return false;
  const failed = failedInit(pod, init).filter(({ containerID }) => containerID);
  return failed.length === 0 || comesBack(pod, failed);
}
