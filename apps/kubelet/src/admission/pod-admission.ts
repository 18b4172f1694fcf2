import { type Amounts, isExtendedResource, noAmounts, type Pod, Quantity } from '@orrery/api/objects';
import { podRequests } from '../pod-lifecycle/pod-amounts.ts';
import { type PodFailure, rejection } from '../pod-lifecycle/pod-failure.ts';
import { predicateFailure } from './node-fit.ts';
import { hostPortsOf, type NodeRequests } from './node-requests.ts';

type Allocatable = Readonly<Record<string, string>>;

/** A resource of which the node has too little for a pod. */
export interface Shortage {
  readonly resource: string;
  readonly message: string;
}

/** Whether the node has room for the pod beside those it has; upstream's reasons and texts where it has not. */
export function admissionFailure(pod: Pod, node: NodeRequests, allocatable: Allocatable): PodFailure | undefined {
  const shortage = shortageFor(pod, node, allocatable);
  if (shortage) return rejection(`OutOf${shortage.resource}`, shortage.message);
  return portFailure(pod, node);
}

export function portFailure(pod: Pod, node: NodeRequests): PodFailure | undefined {
  if (!hostPortsOf(pod).some((port) => node.hasHostPort(port))) return undefined;
  return predicateFailure('NodePorts', "node(s) didn't have free ports for the requested pod ports");
}

/** What a pod takes of its node, its place among the pods included. */
export function roomOf(pod: Pod): Amounts {
  return new Map([['pods', Quantity.of(1)], ...podRequests(pod)]);
}

/** `freed`: room that is taken now and counts as free. */
export function shortageFor(
  pod: Pod,
  node: NodeRequests,
  allocatable: Allocatable,
  freed = noAmounts,
): Shortage | undefined {
  for (const [resource, request] of roomOf(pod)) {
    if (request.isZero || isOfferedElsewhere(pod, resource, allocatable)) continue;
    const capacity = Quantity.parse(allocatable[resource] ?? (resource === 'pods' ? '110' : '0'));
    const taken = resource === 'pods' ? Quantity.of(node.podCount) : node.of(resource);
    const used = taken.sub(freed.get(resource) ?? Quantity.zero);
    if (used.add(request).compare(capacity) <= 0) continue;
    const amount = (quantity: Quantity) => (resource === 'cpu' ? quantity.milliValue() : quantity.toNumber());
    const amounts = `requested: ${amount(request)}, used: ${amount(used)}, capacity: ${amount(capacity)}`;
    return { resource, message: `Node didn't have enough resource: ${resource}, ${amounts}` };
  }
  return undefined;
}

/** The scheduler keeps the books of resources that the node does not list, and of those that it has turned into a claim. */
function isOfferedElsewhere({ status }: Pod, resource: string, allocatable: Allocatable): boolean {
  const isClaimed = status.extendedResourceClaimStatus?.requestMappings.some(
    ({ resourceName }) => resourceName === resource,
  );
  return isClaimed === true || (!(resource in allocatable) && isExtendedResource(resource));
}
