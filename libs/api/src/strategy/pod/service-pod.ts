import type { Pod } from '../../generated/kinds.ts';

export const servicePodNamespace = 'kube-system';

/** In the place of a static pod's `file`: the launcher writes this mirror pod, not a kubelet. */
export const servicePodSource = { 'kubernetes.io/config.source': 'orrery' } as const;

/** Names the file in the cluster's log folder that holds the service's log. */
export const serviceLogAnnotation = 'orrery.dev/log-file';

/** Whether the pod is a mirror pod of one of Orrery's own services. These run outside the nodes and use none of their resources. */
export function isServicePod({ metadata: { namespace, annotations } }: Pod): boolean {
  return (
    namespace === servicePodNamespace &&
    annotations?.['kubernetes.io/config.source'] === servicePodSource['kubernetes.io/config.source'] &&
    annotations['kubernetes.io/config.mirror'] !== undefined
  );
}
