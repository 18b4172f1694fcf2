import { formatTime, type InterfaceCounters, type Milliseconds } from '@orrery/runtime';
import type { ContainerUsage, NodeUsage, PodUsage, ResourceUsage, SystemContainerUsage } from './node-usage.ts';

/** Further fields for the node, and for pods by uid. */
export interface SummaryAdditions {
  readonly node: object;
  readonly pods: ReadonlyMap<string, object>;
}

/** What `/stats/summary` answers: upstream's `Summary` of `stats/v1alpha1`. */
export function statsSummary(
  node: NodeUsage,
  system: readonly SystemContainerUsage[],
  additions: SummaryAdditions,
): object {
  return {
    node: {
      nodeName: node.name,
      systemContainers: system.map((usage) => ({
        name: usage.name,
        startTime: formatTime(usage.startedAt),
        ...resources(usage),
      })),
      startTime: formatTime(node.startedAt),
      ...resources(node),
      ...network(node.interfaces, node.at),
      ...additions.node,
    },
    pods: node.pods.map((usage) => ({ ...podStats(usage), ...additions.pods.get(usage.pod.metadata.uid) })),
  };
}

function podStats(usage: PodUsage): object {
  const { name, namespace = '', uid } = usage.pod.metadata;
  return {
    podRef: { name, namespace, uid },
    startTime: usage.pod.status.startTime ?? null,
    containers: usage.containers.map(containerStats),
    ...resources(usage),
    ...network(usage.interfaces, usage.at),
    process_stats: { process_count: usage.processes },
  };
}

function containerStats(usage: ContainerUsage): object {
  const time = formatTime(usage.at);
  return {
    name: usage.name,
    startTime: usage.startedAt > 0 ? formatTime(usage.startedAt) : null,
    ...resources(usage),
    rootfs: { time, usedBytes: usage.writableLayerBytes },
  };
}

function resources(usage: ResourceUsage): object {
  const time = formatTime(usage.at);
  return {
    cpu: { time, usageNanoCores: usage.cpuNanoCores, usageCoreNanoSeconds: Math.round(usage.cpuNanoseconds) },
    memory: {
      time,
      ...(usage.memoryAvailableBytes !== undefined && { availableBytes: usage.memoryAvailableBytes }),
      usageBytes: usage.memoryUsageBytes,
      workingSetBytes: usage.memoryWorkingSetBytes,
      rssBytes: usage.memoryRssBytes,
      pageFaults: usage.pageFaults,
      majorPageFaults: usage.majorPageFaults,
    },
  };
}

/** The primary interface stands for the whole, and in the list of all as well. */
function network(counters: readonly InterfaceCounters[], at: Milliseconds): object {
  const interfaces = counters.map(({ name, receivedBytes, receiveErrors, sentBytes, sendErrors }) => ({
    name,
    rxBytes: Number(receivedBytes),
    rxErrors: Number(receiveErrors),
    txBytes: Number(sentBytes),
    txErrors: Number(sendErrors),
  }));
  const [first] = interfaces;
  return first === undefined ? {} : { network: { time: formatTime(at), ...first, interfaces } };
}
