import { canonicalJson, isExtendedResource, Pod } from '@orrery/api';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { objectOf } from '../admission-subject.ts';

/** Pods that ask for a device tolerate the taint of the nodes that have it. */
export class ExtendedResourceToleration implements AdmissionPlugin {
  readonly name = 'ExtendedResourceToleration';
  readonly about: AdmissionPlugin['about'] = [Pod];

  admit(attributes: AdmissionAttributes): void {
    const pod = objectOf(attributes, Pod);
    if (pod === undefined) return;
    const containers = [...(pod.spec.containers ?? []), ...(pod.spec.initContainers ?? [])];
    const names = containers.flatMap(({ resources }) => Object.keys(resources?.requests ?? {}));
    const tolerations = pod.spec.tolerations ?? [];
    const known = new Set(tolerations.map(canonicalJson));
    const added = [...new Set(names)]
      .filter(isExtendedResource)
      .sort()
      .map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }))
      .filter((toleration) => !known.has(canonicalJson(toleration)));
    if (added.length > 0) pod.spec.tolerations = [...tolerations, ...added];
  }
}
