import { type Feature, isSidecar, Node, Pod, semanticEqual } from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';

/** Each feature that a node declares, with the part of a pod that cannot change without it. */
const guardedParts: readonly (readonly [Feature, (pod: Pod) => unknown])[] = [
  ['InPlacePodLevelResourcesVerticalScaling', ({ spec }) => spec.resources],
  [
    'InPlacePodVerticalScalingInitContainers',
    ({ spec }) => spec.initContainers?.filter((init) => !isSidecar(init)).map(({ resources }) => resources),
  ],
];

/** Rejects an update of a bound pod that its node's kubelet could not carry out. */
export class NodeDeclaredFeatureValidator implements AdmissionPlugin {
  readonly name = 'NodeDeclaredFeatureValidator';
  readonly about: AdmissionPlugin['about'] = [Pod];

  constructor(private readonly reader: AdmissionReader) {}

  *validate(attributes: AdmissionAttributes): Task<void> {
    const { operation, subresource } = attributes;
    if (operation !== 'UPDATE' || (subresource !== '' && subresource !== 'resize')) return;
    const [pod, old] = [attributes.object, attributes.old] as [Pod, Pod];
    const { nodeName } = pod.spec;
    const needed = guardedParts.flatMap(([feature, part]) => (semanticEqual(part(pod), part(old)) ? [] : [feature]));
    if (!nodeName || needed.length === 0) return;
    const node = yield* awaited(this.reader.find(Node, '', nodeName));
    if (node === undefined) throw admissionForbidden(attributes, `node "${nodeName}" not found`);
    const missing = needed.filter((feature) => !node.status.declaredFeatures?.includes(feature));
    if (missing.length === 0) return;
    const detail = `pod update requires features ${missing.join(', ')} which are not available on node "${nodeName}"`;
    throw admissionForbidden(attributes, detail);
  }
}
