import {
  type Draft,
  decodeObject,
  isServicePod,
  type Node,
  type Pod,
  serviceInstanceAnnotation,
  serviceLogAnnotation,
  servicePodLabels,
  servicePodNamespace,
  servicePodSource,
} from '@orrery/api/objects';
import type { Snapshot } from '@orrery/control';
import { ORRERY_VERSION } from '@orrery/service';
import type { ShownService } from './shown-services.ts';

/** The mirror pod of a service. `launch` identifies this run of the launcher. */
export function servicePod(shown: ShownService, node: Node, launch: string): Draft<Pod> {
  const { service, instance, podName, labels, tier, logFile } = shown;
  const { name: nodeName, uid } = node.metadata;
  return {
    metadata: {
      name: podName,
      namespace: servicePodNamespace,
      labels: { ...servicePodLabels(service, tier), ...labels },
      annotations: {
        ...servicePodSource,
        'kubernetes.io/config.mirror': launch,
        [serviceLogAnnotation]: logFile,
        ...(podName !== instance && { [serviceInstanceAnnotation]: instance }),
      },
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

/** For an ephemeral copy. It keeps no mirror pods of its services, so nothing would replace those of its original. */
export function withoutServicePods(snapshot: Snapshot): Snapshot {
  const prefix = `/registry/core/pods/${servicePodNamespace}/`;
  const objects = snapshot.objects.filter(
    ({ key, value }) => !key.startsWith(prefix) || !isServicePod(decodeObject<Pod>(value)),
  );
  return { ...snapshot, objects };
}
