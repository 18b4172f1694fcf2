import type { Container, ContainerState, Pod } from '@orrery/api/objects';
import type { ResumedContainer } from '@orrery/api/simulation';
import { parseTime } from '@orrery/runtime';
import { ephemeralContainersOf, initContainersOf } from './pod-shape.ts';
import { currentSandbox, type RuntimePod } from './runtime-pod.ts';

/** One run of a container that a pod's status reports. */
export interface ReportedRun extends ResumedContainer {
  readonly container: Container;
  readonly restartCount: number;
}

/** The last two runs of each container, the older one first. */
export function reportedRuns(pod: Pod): ReportedRun[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status;
  const specs = [...initContainersOf(pod), ...pod.spec.containers, ...ephemeralContainersOf(pod)];
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].flatMap((status) => {
    const { name, state = {}, lastState = {}, restartCount, containerID, imageID: imageRef, image } = status;
    const spec = specs.find((one) => one.name === name);
    // While a container waits for its restart, its newest run is the last state.
    const states = state.waiting ? [lastState] : [state, lastState];
    const runs = states.flatMap((one, age) => {
      const id = (age === 0 ? containerID : one.terminated?.containerID)?.replace(/^.*?:\/\//, '');
      const times = timesOf(one);
      if (!spec || !id || !times || restartCount < age) return [];
      // A spec whose image has just changed still restarts the container.
      const container = image && !image.includes(withoutDockerHub(spec.image)) ? { ...spec, image } : spec;
      return { container, restartCount: restartCount - age, id, imageRef, ...times };
    });
    return runs.reverse();
  });
}

/** Does the runtime have the pod as its status reports it? */
export function runsAsReported(pod: Pod, runtime: RuntimePod): boolean {
  const runs = reportedRuns(pod);
  const [ip] = currentSandbox(runtime)?.ips ?? [];
  if (ip === undefined || (!pod.spec.hostNetwork && ip !== pod.status.podIP)) return false;
  const isReported = (id: string, hasExited: boolean) => runs.some((run) => run.id === id && hasExited === !!run.exit);
  return (
    runs.every((run) => runtime.containers.some(({ id }) => id === run.id)) &&
    runtime.containers.every(({ id, state }) => isReported(id, state === 'exited'))
  );
}

/** A status has `docker.io/library/nginx` for a spec's `docker.io/nginx`. */
function withoutDockerHub(image = ''): string {
  return image.replace(/^(index\.)?docker\.io\//, '');
}

function timesOf({ running, terminated }: ContainerState): Pick<ResumedContainer, 'startedAt' | 'exit'> | undefined {
  const at = (time = '') => parseTime(time) ?? 0;
  if (!terminated) return running && { startedAt: at(running.startedAt) };
  const { exitCode, reason = '', message = '', startedAt, finishedAt } = terminated;
  return { startedAt: at(startedAt), exit: { finishedAt: at(finishedAt), exitCode, reason, message } };
}
