import type {
  Container,
  ContainerRestartRule,
  ContainerStatus,
  EphemeralContainer,
  Pod,
  PodStatus,
} from '@orrery/api/objects';

export function initContainersOf(pod: Pod): Container[] {
  return pod.spec.initContainers ?? [];
}

/** Init containers and containers, in the order in which they start. */
export function plannedContainersOf(pod: Pod): Container[] {
  return [...initContainersOf(pod), ...pod.spec.containers];
}

/** Containers that were added to the running pod to look inside it. */
export function ephemeralContainersOf(pod: Pod): EphemeralContainer[] {
  return pod.spec.ephemeralContainers ?? [];
}

/** What the spec says of the container of that name, whatever its kind: names are unique within a pod. */
export function findContainer(pod: Pod, name: string): Container | undefined {
  const all = [...pod.spec.containers, ...initContainersOf(pod), ...ephemeralContainersOf(pod)];
  return all.find((container) => container.name === name);
}

/** What has been reported of an init container or a container. */
export function findStatus({ status }: Pod, name: string): ContainerStatus | undefined {
  const hasName = (one: ContainerStatus) => one.name === name;
  return status.containerStatuses?.find(hasName) ?? status.initContainerStatuses?.find(hasName);
}

/** A pod from a file of the node, which says so by the hash that is its uid. */
export function isStatic({ metadata }: Pod): boolean {
  return metadata.annotations?.['kubernetes.io/config.hash'] === metadata.uid;
}

export function priorityOf({ spec }: Pod): number {
  return spec.priority ?? 0;
}

/** The lowest priority of the system's own classes. */
export const criticalPriority = 2_000_000_000;

/** The node never evicts it, and makes room for it. */
export function isCritical(pod: Pod): boolean {
  return isStatic(pod) || priorityOf(pod) >= criticalPriority;
}

export function isTerminating(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp !== undefined;
}

/** The pod has ended for good; nothing of it is ever started again. */
export function isTerminalPhase(phase: string | undefined): boolean {
  return phase === 'Succeeded' || phase === 'Failed';
}

/** `name_namespace(uid)`, upstream's way of naming a pod in texts. */
export function podText(pod: Pod): string {
  return `${pod.metadata.name}_${pod.metadata.namespace ?? ''}(${pod.metadata.uid})`;
}

/** Seconds that the pod's containers get between SIGTERM and SIGKILL. */
export function gracePeriodSeconds(pod: Pod): number {
  return pod.metadata.deletionGracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds ?? 30;
}

/** Whether a container of that name, having exited so, is started again. */
export function shouldRestart(pod: Pod, container: Container, exitCode: number | undefined): boolean {
  return !isTerminating(pod) && (exitCode === undefined || asksForRestart(pod, container, exitCode));
}

/** The container's rules come first, then its own restart policy, then the pod's. */
export function asksForRestart(pod: Pod, container: Container, exitCode: number): boolean {
  if (matchingRule(container, exitCode)) return true;
  switch (container.restartPolicy ?? pod.spec.restartPolicy) {
    case 'Never':
      return false;
    case 'OnFailure':
      return exitCode !== 0;
    default:
      return true;
  }
}

export function matchingRule(container: Container, exitCode: number): ContainerRestartRule | undefined {
  return container.restartPolicyRules?.find(
    ({ exitCodes }) => (exitCodes?.values ?? []).includes(exitCode) === (exitCodes?.operator === 'In'),
  );
}

/** Whether one of the pod's containers runs a local binary. */
export function hasMappedImage({ spec }: Pod, localPods: { isMapped(image: string): boolean }): boolean {
  return [spec.containers, spec.initContainers, spec.ephemeralContainers].some((containers) =>
    containers?.some(({ image = '' }) => localPods.isMapped(image)),
  );
}

export function allStatusesOf(status: PodStatus): ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = status;
  return [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
}
