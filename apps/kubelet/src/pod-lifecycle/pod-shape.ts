import type { Container, EphemeralContainer, Pod } from '@orrery/api/objects';

/** An init container that keeps running beside the pod's containers. */
export function isSidecar(container: Container): boolean {
  return container.restartPolicy === 'Always';
}

export function initContainersOf(pod: Pod): Container[] {
  return pod.spec.initContainers ?? [];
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
  const rule = container.restartPolicyRules?.find(
    ({ exitCodes }) => (exitCodes?.values ?? []).includes(exitCode) === (exitCodes?.operator === 'In'),
  );
  if (rule?.action === 'Restart') return true;
  switch (container.restartPolicy ?? pod.spec.restartPolicy) {
    case 'Never':
      return false;
    case 'OnFailure':
      return exitCode !== 0;
    default:
      return true;
  }
}
