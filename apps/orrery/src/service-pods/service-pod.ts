import {
  type Draft,
  type Node,
  type Pod,
  serviceLogAnnotation,
  servicePodLabels,
  servicePodNamespace,
  servicePodSource,
} from '@orrery/api/objects';
import { ORRERY_VERSION } from '@orrery/service';
import type { ShownService } from './shown-services.ts';

/** The mirror pod of a service. `launch` identifies this run of the launcher. */
export function servicePod({ service, instance, tier, logFile }: ShownService, node: Node, launch: string): Draft<Pod> {
  const { name: nodeName, uid } = node.metadata;
  return {
    metadata: {
      name: instance,
      namespace: servicePodNamespace,
      labels: servicePodLabels(service, tier),
      annotations: { ...servicePodSource, 'kubernetes.io/config.mirror': launch, [serviceLogAnnotation]: logFile },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: nodeName, uid, controller: true }],
    },
    spec: {
      nodeName,
      containers: [{ name: service, image: `orrery.local/${service}:${ORRERY_VERSION}` }],
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      tolerations: [{ operator: 'Exists' }],
      // No kubelet confirms the deletion.
      terminationGracePeriodSeconds: 0,
    },
  };
}

export function isOfLaunch({ metadata }: Pod, launch: string): boolean {
  return metadata.annotations?.['kubernetes.io/config.mirror'] === launch;
}
