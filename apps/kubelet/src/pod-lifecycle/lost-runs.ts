import type { Pod } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { asksForRestart, findStatus, initContainersOf } from './pod-shape.ts';
import { type ReportedRun, reportedRuns } from './reported-runs.ts';
import { newestContainer, type RuntimeContainer, type RuntimePod } from './runtime-pod.ts';

/** As upstream reports a container whose exit nobody saw. */
export const unknownExit = {
  exitCode: 137,
  reason: 'ContainerStatusUnknown',
  message: 'The container could not be located when the pod was terminated',
};

/**
 * Adds, as exited, the containers that must not start again and that only the pod's status remembers, as after a loss of the runtime's state.
 * `rewound` has the ids of runs that a restore starts again.
 */
export function withLostRuns(
  pod: Pod,
  runtime: RuntimePod,
  now: Milliseconds,
  rewound?: ReadonlySet<string>,
): RuntimePod {
  const lost = reportedRuns(pod).filter(({ container: { name }, id, restartCount }) => {
    const status = findStatus(pod, name);
    const isCurrent = status?.restartCount === restartCount && !status.state?.waiting;
    return isCurrent && !newestContainer(runtime, name) && !rewound?.has(id);
  });
  const final = lost.filter((run) => isFinal(pod, run));
  if (final.length === 0) return runtime;
  // Such a pod gets no second sandbox, so its init containers and sidecars have ended too.
  const ended = pod.spec.restartPolicy === 'Never' ? lost : final;
  return { ...runtime, containers: [...runtime.containers, ...ended.map((run) => asExited(pod, run, now))] };
}

/** Init containers that have succeeded run again in a new sandbox. */
function isFinal(pod: Pod, { container, exit }: ReportedRun): boolean {
  const { exitCode } = exit ?? unknownExit;
  const isInit = initContainersOf(pod).some(({ name }) => name === container.name);
  return !(isInit && exitCode === 0) && !asksForRestart(pod, container, exitCode);
}

export function asExited(pod: Pod, run: ReportedRun, now: Milliseconds): RuntimeContainer {
  const { id, container, startedAt, imageRef, restartCount, exit = { ...unknownExit, finishedAt: now } } = run;
  const { image = '', user, stopSignal } = findStatus(pod, container.name) ?? {};
  return {
    ...exit,
    id,
    sandboxId: '',
    name: container.name,
    state: 'exited',
    createdAt: startedAt,
    startedAt,
    image,
    user,
    stopSignal,
    imageId: imageRef,
    restartCount,
    hash: '',
  };
}
