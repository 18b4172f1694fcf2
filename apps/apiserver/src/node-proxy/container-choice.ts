import { badRequest, type Pod } from '@orrery/api';

/** The container that a log or exec request means. `preferred` is a client's default, if the pod has it. Throws `BadRequest` in upstream's words. */
export function chooseContainer(pod: Pod, asked: string, preferred = ''): string {
  const { name } = pod.metadata;
  const all = allContainers(pod);
  if (asked !== '') {
    if (all.includes(asked)) return asked;
    throw badRequest(`container ${asked} is not valid for pod ${name}`);
  }
  if (all.includes(preferred)) return preferred;
  const [only, ...others] = pod.spec.containers;
  if (only !== undefined && others.length === 0) return only.name;
  throw badRequest(`a container name must be specified for pod ${name}, choose one of: [${all.join(' ')}]`);
}

/** Why the container has no log yet, as the kubelet knows it. */
export function waitingText(pod: Pod, container: string): string | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  const status = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === container);
  const waiting = status?.state?.waiting;
  if (waiting === undefined || status?.lastState?.terminated !== undefined) return undefined;
  const subject = `container ${JSON.stringify(container)} in pod ${JSON.stringify(pod.metadata.name)}`;
  return `${subject} is waiting to start: ${waiting.message || waiting.reason || ''}`;
}

function allContainers(pod: Pod): string[] {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  return [...initContainers, ...containers, ...ephemeralContainers].map(({ name }) => name);
}
