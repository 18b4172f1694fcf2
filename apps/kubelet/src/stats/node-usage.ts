import type { Pod } from '@orrery/api/objects';
import type { InterfaceCounters, Milliseconds } from '@orrery/runtime';

/** Processor time and memory that something has used, as of `at`. */
export interface ResourceUsage {
  readonly at: Milliseconds;
  /** Since its start. */
  readonly cpuNanoseconds: number;
  /** Billionths of a core: how much it has been using lately. */
  readonly cpuNanoCores: number;
  readonly memoryUsageBytes: number;
  /** Without what the kernel could give back at once. */
  readonly memoryWorkingSetBytes: number;
  readonly memoryRssBytes: number;
  /** Up to the limit; undefined where there is none. */
  readonly memoryAvailableBytes: number | undefined;
  readonly pageFaults: number;
  readonly majorPageFaults: number;
}

export interface ContainerUsage extends ResourceUsage {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  /** 0: not known. */
  readonly startedAt: Milliseconds;
  readonly writableLayerBytes: number;
}

export interface PodUsage extends ResourceUsage {
  readonly pod: Pod;
  readonly sandboxId: string;
  readonly cgroup: string;
  readonly containers: readonly ContainerUsage[];
  /** The primary one first; none for pods on the host's network. */
  readonly interfaces: readonly InterfaceCounters[];
  readonly processes: number;
}

/** Upstream's word for a part of the node that is no pod: `kubelet`, `runtime`, and `pods` for all of those together. */
export interface SystemContainerUsage extends ResourceUsage {
  readonly name: string;
  readonly startedAt: Milliseconds;
}

/** What a node and its pods use. */
export interface NodeUsage extends ResourceUsage {
  readonly name: string;
  readonly startedAt: Milliseconds;
  readonly pods: readonly PodUsage[];
  readonly interfaces: readonly InterfaceCounters[];
}
