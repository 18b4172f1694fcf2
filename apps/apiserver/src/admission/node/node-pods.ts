import { Node, notFound, Pod, referencedResource, semanticEqual } from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';
import { quoted } from './node-objects.ts';

const mirrorAnnotation = 'kubernetes.io/config.mirror';

/** What a kubelet may not do to pods. */
export class NodePods {
  constructor(private readonly reader: Pick<AdmissionReader, 'find'>) {}

  *problem(attributes: AdmissionAttributes, node: string): Task<string | undefined> {
    switch (attributes.subresource) {
      case '':
        return yield* this.podProblem(attributes, node);
      case 'status':
        return statusProblem(attributes, node);
      case 'eviction':
        return yield* this.evictionProblem(attributes, node);
      default:
        return `unexpected pod subresource ${quoted(attributes.subresource)}, only 'status' and 'eviction' are allowed`;
    }
  }

  private *podProblem(attributes: AdmissionAttributes, node: string): Task<string | undefined> {
    const { operation, object, old } = attributes;
    if (operation === 'UPDATE') {
      return `unexpected operation ${quoted(operation)}, node ${quoted(node)} can only create and delete mirror pods`;
    }
    if (operation === 'DELETE') {
      const isOwn = (old as Pod).spec.nodeName === node;
      return isOwn ? undefined : `node ${quoted(node)} can only delete pods with spec.nodeName set to itself`;
    }
    const pod = object as Pod;
    const problem = mirrorPodProblem(pod, node);
    if (problem !== undefined) return problem;
    const own = yield* awaited(this.reader.find(Node, '', node));
    if (own === undefined) throw notFound({ group: '', resource: 'node' }, node);
    return ownerUidProblem(pod, own) ?? referenceProblem(pod, node);
  }

  private *evictionProblem({ namespace, name, object }: AdmissionAttributes, node: string) {
    const podName = name || object?.metadata.name || '';
    const pod = yield* awaited(this.reader.find(Pod, namespace, podName));
    if (pod === undefined) throw notFound({ group: '', resource: 'pod' }, podName);
    return pod.spec.nodeName === node ? undefined : `node ${node} can only evict pods with spec.nodeName set to itself`;
  }
}

/** The only pods that a kubelet makes show what it runs from its own disk, and belong to its node. */
function mirrorPodProblem({ metadata, spec }: Pod, node: string): string | undefined {
  const subject = `node ${quoted(node)}`;
  if (metadata.annotations?.[mirrorAnnotation] === undefined) {
    return `pod does not have ${quoted(mirrorAnnotation)} annotation, ${subject} can only create mirror pods`;
  }
  if (spec.nodeName !== node) return `${subject} can only create pods with spec.nodeName set to itself`;
  const [owner, ...others] = metadata.ownerReferences ?? [];
  if (others.length > 0) return `${subject} can only create pods with a single owner reference set to itself`;
  if (owner?.apiVersion !== 'v1' || owner.kind !== 'Node' || owner.name !== node) {
    return `${subject} can only create pods with an owner reference set to itself`;
  }
  if (owner.controller !== true) {
    return `${subject} can only create pods with a controller owner reference set to itself`;
  }
  return owner.blockOwnerDeletion === true
    ? `${subject} must not set blockOwnerDeletion on an owner reference`
    : undefined;
}

function ownerUidProblem(pod: Pod, { metadata }: Node): string | undefined {
  const uid = pod.metadata.ownerReferences?.[0]?.uid;
  return uid === metadata.uid ? undefined : `node ${metadata.name} UID mismatch: expected ${uid} got ${metadata.uid}`;
}

/** A pod that may read objects of the API would let the kubelet read them too. */
function referenceProblem(pod: Pod, node: string): string | undefined {
  const resource = referencedResource(pod);
  return resource && `node ${quoted(node)} can not create pods that reference ${resource}`;
}

function statusProblem({ operation, object, old }: AdmissionAttributes, node: string): string | undefined {
  const subject = `node ${quoted(node)}`;
  if (operation !== 'UPDATE') return `unexpected operation ${quoted(operation)}`;
  const [after, before] = [object, old] as [Pod, Pod];
  if (before.spec.nodeName !== node) {
    return `${subject} can only update pod status for pods with spec.nodeName set to itself`;
  }
  if (!semanticEqual(after.metadata.labels ?? {}, before.metadata.labels ?? {})) {
    return `${subject} cannot update labels through pod status`;
  }
  if (!semanticEqual(after.status?.resourceClaimStatuses, before.status?.resourceClaimStatuses)) {
    // Upstream's spelling.
    return `${subject} cannot update resource claim statues`;
  }
  if (!semanticEqual(after.status?.extendedResourceClaimStatus, before.status?.extendedResourceClaimStatus)) {
    return `${subject} cannot update extended resource claim status`;
  }
  return undefined;
}
