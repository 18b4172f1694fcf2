import type { Container, Pod, PodSpec } from '../generated/kinds.ts';

/** All its containers have ended for good. */
export function isPodTerminal(pod: Pod): boolean {
  return pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
}

/** Whether an init container keeps running beside the pod's containers. */
export function isSidecar(container: Pick<Container, 'restartPolicy'>): boolean {
  return container.restartPolicy === 'Always';
}

export function sidecarsOf(spec: Pick<PodSpec, 'initContainers'> | undefined): Container[] {
  return spec?.initContainers?.filter(isSidecar) ?? [];
}
