import type { Node } from '@orrery/api/objects';
import { simulatedRuntimeName } from '@orrery/api/simulation';
import { type CheckResult, untested } from './check-result.ts';

/** The nodes that can run a test pod, by name. Taints and cordons are no obstacle: the pods tolerate all, and bypass the scheduler. */
export function chooseNodes(nodes: readonly Node[]): { chosen: string[]; results: CheckResult[] } {
  const sorted = nodes.toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }));
  const real = sorted.filter((node) => !isSimulated(node));
  const chosen = real.filter(isReady).map(({ metadata }) => metadata.name);
  const results = real
    .filter((node) => !isReady(node))
    .map(({ metadata }) => untested({ step: 'nodes', from: metadata.name }, 'the node is not Ready'));
  const lacks = (detail: string) => results.push(untested({ step: 'nodes' }, detail));
  if (nodes.length === 0) lacks('the cluster has no nodes');
  if (real.length < nodes.length)
    lacks(`pods are simulated on ${nodes.length - real.length} of ${nodes.length} nodes, and send no packets`);
  return { chosen, results };
}

export function isReady({ status }: Node): boolean {
  return status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
}

export function internalIps({ status }: Node): string[] {
  return (status.addresses ?? []).filter(({ type }) => type === 'InternalIP').map(({ address }) => address);
}

function isSimulated({ status }: Node): boolean {
  return status.nodeInfo?.containerRuntimeVersion?.startsWith(`${simulatedRuntimeName}:`) ?? false;
}
