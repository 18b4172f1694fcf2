import type { NodeInfo } from '../cluster-cache/node-info.ts';
import { amountOf } from '../cluster-cache/resource-amount.ts';
import { type Plugin, scoreMax } from '../framework/plugin.ts';
import { cpuAndMemory, type ResourceShare, type ResourceSpec, sharesOf, usedOf } from './resource-shares.ts';

export interface NodeResourcesBalancedAllocationArgs {
  readonly resources?: readonly ResourceSpec[];
}

/** Prefers nodes on which the pod evens out how much of each resource is used, so that none is left over without the others. */
export function createNodeResourcesBalancedAllocation(args: NodeResourcesBalancedAllocationArgs = {}): Plugin {
  const resources = args.resources?.length ? args.resources : cpuAndMemory;
  return {
    name: 'NodeResourcesBalancedAllocation',
    weight: 1,
    consider(pod) {
      const shares = sharesOf(resources, pod, false);
      if (shares.every(({ podAmount }) => podAmount === 0)) return undefined;
      const half = scoreMax / 2;
      const [first, second, ...others] = shares;
      const balance =
        first && second && others.length === 0
          ? (node: NodeInfo, withPod: boolean) => balanceOfTwo(first, second, node, withPod)
          : (node: NodeInfo, withPod: boolean) => balanceOfAll(shares, node, withPod);
      return { score: (node) => half + Math.trunc((half + balance(node, true) - balance(node, false)) / 2) };
    },
  };
}

/** The part that is used of a resource, at most 1; negative where the node has none of it. */
function partOf(share: ResourceShare, node: NodeInfo, withPod: boolean): number {
  const capacity = amountOf(node.allocatable, share.name);
  if (capacity === 0) return -1;
  const part = (usedOf(share, node) + (withPod ? share.podAmount : 0)) / capacity;
  return Math.min(1, part);
}

/** 100 where the same part of each resource is used; less by their standard deviation, which for two is half their distance. */
function balanceOfTwo(first: ResourceShare, second: ResourceShare, node: NodeInfo, withPod: boolean): number {
  const one = partOf(first, node, withPod);
  const other = partOf(second, node, withPod);
  return one < 0 || other < 0 ? scoreMax : Math.trunc((1 - Math.abs(one - other) / 2) * scoreMax);
}

function balanceOfAll(shares: readonly ResourceShare[], node: NodeInfo, withPod: boolean): number {
  const parts = shares.map((share) => partOf(share, node, withPod)).filter((part) => part >= 0);
  const [one = 0, other = 0] = parts;
  if (parts.length < 3) return Math.trunc((1 - (parts.length < 2 ? 0 : Math.abs(one - other) / 2)) * scoreMax);
  const mean = parts.reduce((sum, part) => sum + part, 0) / parts.length;
  const variance = parts.reduce((sum, part) => sum + (part - mean) ** 2, 0) / parts.length;
  return Math.trunc((1 - Math.sqrt(variance)) * scoreMax);
}
