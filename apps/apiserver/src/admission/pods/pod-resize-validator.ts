import { ApiError, addAmounts, Node, Pod, parseAmounts, podSpecRequests } from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { isAbout } from '../admission-subject.ts';

const osLabel = 'kubernetes.io/os';

/** A pod is not resized to what its node can never give it. */
export class PodResizeValidator implements AdmissionPlugin {
  readonly name = 'PodResizeValidator';
  readonly about: AdmissionPlugin['about'] = [Pod];

  constructor(private readonly reader: AdmissionReader) {}

  *validate(attributes: AdmissionAttributes): Task<void> {
    const { operation, subresource, object, old } = attributes;
    if (!isAbout(attributes, Pod) || operation !== 'UPDATE' || subresource !== 'resize') return;
    const pod = object as Pod;
    const { nodeName = '' } = pod.spec;
    if (nodeName === '' || pod.metadata.generation === old?.metadata.generation) return;
    const node = yield* awaited(this.reader.find(Node, '', nodeName));
    if (node === undefined) throw admissionForbidden(attributes, `node ${JSON.stringify(nodeName)} not found`);
    const problems = { UnsupportedPlatform: wrongSystem(node), NodeCapacity: tooLarge(pod, node) };
    for (const [reason, problem] of Object.entries(problems)) {
      if (problem === undefined) continue;
      // Autoscalers read the cause to know that asking again is of no use.
      const { status } = admissionForbidden(attributes, problem);
      throw new ApiError({ ...status, details: { ...status.details, causes: [{ reason }] } });
    }
  }
}

function tooLarge(pod: Pod, { status }: Node): string | undefined {
  const requests = addAmounts(podSpecRequests(pod), parseAmounts(pod.spec.overhead));
  const allocatable = parseAmounts(status?.allocatable);
  const cpu = [requests.get('cpu')?.milliValue() ?? 0, allocatable.get('cpu')?.milliValue() ?? 0] as const;
  const memory = [requests.get('memory')?.toNumber() ?? 0, allocatable.get('memory')?.toNumber() ?? 0] as const;
  const over = [
    ['cpu', cpu],
    ['memory', memory],
  ] as const;
  const texts = over
    .filter(([, [requested, has]]) => requested > has)
    .map(([name, [requested, has]]) => `${name}, requested: ${requested}, allocatable: ${has}`);
  return texts.length === 0 ? undefined : `node didn't have enough allocatable resources: ${texts.join('; ')}`;
}

function wrongSystem({ metadata }: Node): string | undefined {
  const system = metadata.labels?.[osLabel] ?? 'linux';
  if (system === 'linux') return undefined;
  return `pod resize is only supported on linux nodes, node ${JSON.stringify(metadata.name)} is ${JSON.stringify(system)}`;
}
