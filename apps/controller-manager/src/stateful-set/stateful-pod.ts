import type { ControllerRevision, Draft, Pod, PodTemplateSpec, StatefulSet } from '@orrery/api/objects';
import { podFromTemplate } from '../pod-control/pod-control.ts';

export const revisionLabel = 'controller-revision-hash';
const podNameLabel = 'statefulset.kubernetes.io/pod-name';
const podIndexLabel = 'apps.kubernetes.io/pod-index';

/** `2` for the pod `web-2` of the set `web`; `undefined` where the name is none of the set's. */
export function ordinalOf(pod: Pod, set: StatefulSet): number | undefined {
  const match = /^(.*)-(\d+)$/.exec(pod.metadata.name);
  return match?.[1] === set.metadata.name ? Number(match[2]) : undefined;
}

/** Whether the set is to have no pod of that number. */
export function isSurplus({ spec }: StatefulSet, ordinal: number): boolean {
  const first = spec.ordinals?.start ?? 0;
  return ordinal < first || ordinal >= first + (spec.replicas ?? 1);
}

export function isOfRevision(pod: Pod, revision: ControllerRevision): boolean {
  return pod.metadata.labels?.[revisionLabel] === revision.metadata.name;
}

export function podNameOf(set: StatefulSet, ordinal: number): string {
  return `${set.metadata.name}-${ordinal}`;
}

export function claimNameOf(template: string, set: StatefulSet, ordinal: number): string {
  return `${template}-${set.metadata.name}-${ordinal}`;
}

/** The pod with that number: its name, its host name and its claims stay the same whenever it is made again. */
export function statefulPod(
  set: StatefulSet,
  ordinal: number,
  template: PodTemplateSpec | undefined,
  revision: ControllerRevision,
): Draft<Pod> {
  const { metadata, spec } = podFromTemplate(set, template);
  const name = podNameOf(set, ordinal);
  const claims = (set.spec.volumeClaimTemplates ?? []).map((claim) => claim.metadata.name);
  const volumes = [
    ...claims.map((claim) => ({
      name: claim,
      persistentVolumeClaim: { claimName: claimNameOf(claim, set, ordinal) },
    })),
    ...(spec?.volumes ?? []).filter((volume) => !claims.includes(volume.name)),
  ];
  return {
    metadata: {
      ...metadata,
      name,
      labels: { ...metadata.labels, ...identityLabels(name, ordinal), [revisionLabel]: revision.metadata.name },
    },
    spec: {
      ...spec,
      containers: spec?.containers ?? [],
      hostname: name,
      ...(set.spec.serviceName && { subdomain: set.spec.serviceName }),
      ...(volumes.length > 0 && { volumes }),
    },
  };
}

/** The labels by which a Service finds one pod of the set. An adopted pod may lack them. */
export function identityLabels(name: string, ordinal: number): Record<string, string> {
  return { [podNameLabel]: name, [podIndexLabel]: `${ordinal}` };
}
