import { type Node, type PersistentVolumeClaim, type ResourceSlice, semanticEqual } from '@orrery/api';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { forbiddenLabelChanges } from './node-labels.ts';

const leaseNamespace = 'kube-node-lease';
/** What a kubelet says of a claim whose volume it has grown. */
const claimStatusFields: ReadonlySet<string> = new Set([
  'capacity',
  'conditions',
  'allocatedResourceStatuses',
  'allocatedResources',
]);

/** What a kubelet may not do to nodes. Labels, taints and owners of its own would let it draw other people's pods to itself. */
export function nodeProblem(attributes: AdmissionAttributes, node: string): string | undefined {
  const { operation } = attributes;
  const touched = nameOf(attributes);
  if (touched !== node) return `node ${quoted(node)} is not allowed to modify node ${quoted(touched)}`;
  const [after, before] = [attributes.object, attributes.old] as [Node | undefined, Node | undefined];
  if (after === undefined) return undefined;
  const problem = operation === 'CREATE' ? newNodeProblem(after) : changedNodeProblem(after, before);
  if (problem !== undefined) return `node ${quoted(node)} is not allowed to ${problem}`;
  const labels = forbiddenLabelChanges(before?.metadata.labels, after.metadata.labels);
  if (labels.length === 0) return undefined;
  const what = operation === 'CREATE' ? 'set' : 'modify';
  return `node ${quoted(node)} is not allowed to ${what} the following labels: ${labels.join(', ')}`;
}

function newNodeProblem({ spec }: Node): string | undefined {
  return spec?.configSource === undefined ? undefined : 'create pods with a non-nil configSource';
}

function changedNodeProblem(after: Node, before: Node | undefined): string | undefined {
  const source = after.spec?.configSource;
  if (source !== undefined && !semanticEqual(source, before?.spec?.configSource)) {
    return 'update configSource to a new non-nil configSource';
  }
  if (!semanticEqual(after.spec?.taints, before?.spec?.taints)) return 'modify taints';
  const isOwnedAsBefore = semanticEqual(after.metadata.ownerReferences, before?.metadata.ownerReferences);
  return isOwnedAsBefore ? undefined : 'modify ownerReferences';
}

/** A kubelet says how large a claim's volume has become, and nothing else about claims. */
export function claimStatusProblem(attributes: AdmissionAttributes, node: string): string | undefined {
  const { operation, subresource, object, old } = attributes;
  if (subresource !== 'status') return 'may only update PVC status';
  if (operation !== 'UPDATE') return `unexpected operation ${quoted(operation)}`;
  const changed = otherClaimChanges(object as PersistentVolumeClaim, old as PersistentVolumeClaim);
  if (changed.length === 0) return undefined;
  return `node ${quoted(node)} is not allowed to update fields other than status.quantity and status.conditions: ${changed.join(', ')}`;
}

function otherClaimChanges(after: PersistentVolumeClaim, before: PersistentVolumeClaim): string[] {
  const [changed, original] = [comparedFields(after), comparedFields(before)];
  const names = new Set([...changed.keys(), ...original.keys()]);
  return [...names].filter((name) => !semanticEqual(changed.get(name), original.get(name))).sort();
}

/** By path; without what a kubelet may change and the bookkeeping of the write itself. */
function comparedFields({ metadata, spec, status }: PersistentVolumeClaim): ReadonlyMap<string, unknown> {
  const { resourceVersion: _, managedFields: __, ...kept } = metadata;
  const ofStatus = Object.entries(status ?? {}).filter(([name]) => !claimStatusFields.has(name));
  return new Map<string, unknown>([
    ['spec', spec],
    ...Object.entries(kept).map(([name, value]) => [`metadata.${name}`, value] as const),
    ...ofStatus.map(([name, value]) => [`status.${name}`, value] as const),
  ]);
}

export function leaseProblem(attributes: AdmissionAttributes, node: string): string | undefined {
  if (attributes.namespace !== leaseNamespace) {
    return `can only access leases in the ${quoted(leaseNamespace)} system namespace`;
  }
  if (nameOf(attributes) === node) return undefined;
  return 'can only access node lease with the same name as the requesting node';
}

export function csiNodeProblem(attributes: AdmissionAttributes, node: string): string | undefined {
  if (nameOf(attributes) === node) return undefined;
  return 'can only access CSINode with the same name as the requesting node';
}

/** Slices are the devices of a node. Updates are a matter of authorization, which cannot see what is created, nor each deleted object. */
export function resourceSliceProblem(attributes: AdmissionAttributes, node: string): string | undefined {
  const { operation, object, old } = attributes;
  if (operation !== 'CREATE' && operation !== 'DELETE') return undefined;
  const slice = (operation === 'CREATE' ? object : old) as ResourceSlice;
  if (slice.spec.nodeName === node) return undefined;
  return `can only ${operation.toLowerCase()} ResourceSlice with the same NodeName as the requesting node`;
}

function nameOf({ object, name }: AdmissionAttributes): string {
  return object?.metadata.name || name;
}

export function quoted(text = ''): string {
  return JSON.stringify(text);
}
