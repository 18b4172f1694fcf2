import { containerKey, nodeKey, type Usage } from '@orrery/api/metrics';
import type { Milliseconds } from '@orrery/runtime';
import type { NodeUsage, ResourceUsage } from './node-usage.ts';

/** metrics-server's usual resolution. An HPA ignores a new pod's CPU usage until it has been ready for this long. */
const window: Milliseconds = 15_000;

/** The present usage of a simulated node and its containers, from which the API server serves the metrics API. */
export function usagePage(node: NodeUsage): string {
  const containers = node.pods.flatMap(({ pod: { metadata }, containers }) =>
    containers.map((one) => [containerKey(metadata.namespace, metadata.name, one.name), usageOf(one)]),
  );
  return JSON.stringify([[nodeKey, usageOf(node)], ...containers]);
}

function usageOf({ at, cpuNanoCores, memoryWorkingSetBytes }: ResourceUsage): Usage {
  return { at, window, nanoCores: cpuNanoCores, memoryBytes: memoryWorkingSetBytes };
}
