import type { Pod, PodStatus } from '@orrery/api/objects';
import { type Cri, CriError, containerStates } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { type Clock, type Milliseconds, parseTime } from '@orrery/runtime';
import { millisecondsOf } from '../cri/cri-values.ts';
import { containerNameLabel, podUidLabel } from '../cri/pod-labels.ts';
import type { Machine, MachineUsage } from '../node/machine.ts';
import { allStatusesOf } from '../pod-lifecycle/pod-shape.ts';
import { cgroupParent } from '../resources/linux-resources.ts';
import { CpuRates } from './cpu-rates.ts';
import type { ContainerUsage, NodeUsage, PodUsage, ResourceUsage, SystemContainerUsage } from './node-usage.ts';

export interface UsageSource {
  readonly nodeName: string;
  readonly cri: Cri;
  readonly clock: Clock;
  readonly machine: Machine;
  readonly memoryCapacity: number;
  readonly cgroupRoot?: string | undefined;
  /** The node's pods, with the status that the kubelet knows. */
  pods(): readonly Pod[];
}

/** Of a machine that does not exist: a twentieth of a core, and some memory. */
const ownNanoCores = 50_000_000;
const ownMemoryBytes = 512 * 1024 * 1024;

/** Reads from the runtime and the machine what the node's pods use. */
export class UsageReader {
  private readonly rates = new CpuRates();
  private readonly nodeRate = new CpuRates();
  private readonly daemonRates = new CpuRates();
  private readonly startedAt: Milliseconds;

  constructor(private readonly source: UsageSource) {
    this.startedAt = source.clock.now();
  }

  async read(): Promise<NodeUsage> {
    const { source } = this;
    const [sandboxes, machine] = await Promise.all([this.sandboxes(), source.machine.usage?.()]);
    const byUid = new Map(source.pods().map((pod) => [pod.metadata.uid, pod]));
    const pods = sandboxes.flatMap((stats) => {
      const pod = byUid.get(stats.attributes?.labels[podUidLabel] ?? '');
      return pod ? [this.podUsage(pod, stats)] : [];
    });
    this.rates.keep(new Set(pods.flatMap(({ containers }) => containers.map(({ id }) => id))));
    const interfaces = machine?.interfaces ?? [];
    return { ...this.nodeUsage(machine, pods), name: source.nodeName, startedAt: this.startedAt, pods, interfaces };
  }

  async systemContainers({ pods, at }: NodeUsage): Promise<SystemContainerUsage[]> {
    const daemons = ((await this.source.machine.daemons?.usage()) ?? []).map(({ upFor, ...counters }) => ({
      ...counters,
      at,
      startedAt: at - upFor,
      cpuNanoCores: this.daemonRates.observe(counters.name, counters.cpuNanoseconds, at, at - upFor),
      memoryAvailableBytes: undefined,
    }));
    return [
      ...daemons,
      { ...sumOf(pods, at), cpuNanoseconds: this.rates.total, name: 'pods', startedAt: this.startedAt },
    ];
  }

  /** Runtimes that cannot speak of whole pods are asked for their containers. */
  private async sandboxes(): Promise<readonly cri.PodSandboxStats[]> {
    const { source } = this;
    try {
      return (await source.cri.listPodSandboxStats({ filter: undefined })).stats;
    } catch (error) {
      if (!(error instanceof CriError) || error.code !== 'unimplemented') throw error;
    }
    const [{ stats }, { containers: listed }] = await Promise.all([
      source.cri.listContainerStats({ filter: undefined }),
      source.cri.listContainers({ filter: undefined }),
    ]);
    // cri-dockerd reports containers that have exited too, under the names of their successors.
    const running = new Set(listed.filter(({ state }) => state === containerStates.running).map(({ id }) => id));
    const current = stats.filter(({ attributes }) => running.has(attributes?.id ?? ''));
    const byPod = Map.groupBy(current, ({ attributes }) => attributes?.labels[podUidLabel] ?? '');
    return [...byPod].map(([uid, containers]) => ({
      attributes: { id: '', metadata: undefined, labels: { [podUidLabel]: uid }, annotations: {} },
      linux: {
        containers,
        cpu: undefined,
        memory: undefined,
        network: undefined,
        process: undefined,
        io: undefined,
      },
      windows: undefined,
    }));
  }

  private podUsage(pod: Pod, { attributes, linux }: cri.PodSandboxStats): PodUsage {
    const containers = (linux?.containers ?? []).map((stats) => this.containerUsage(pod.status, stats));
    const network = linux?.network;
    const interfaces = [network?.defaultInterface, ...(network?.interfaces ?? [])].flatMap((found) => found ?? []);
    return {
      ...sumOf(containers, this.source.clock.now()),
      ...(linux?.memory && memoryOf(linux.memory)),
      ...(linux?.cpu?.usageCoreNanoSeconds && { cpuNanoseconds: Number(linux.cpu.usageCoreNanoSeconds.value) }),
      pod,
      cgroup: cgroupParent(pod, this.source.cgroupRoot),
      sandboxId: attributes?.id ?? '',
      containers,
      processes: Number(linux?.process?.processCount?.value ?? 0n),
      interfaces: interfaces.map(({ name, rxBytes, rxErrors, txBytes, txErrors }) => ({
        name,
        receivedBytes: rxBytes?.value ?? 0n,
        receiveErrors: rxErrors?.value ?? 0n,
        sentBytes: txBytes?.value ?? 0n,
        sendErrors: txErrors?.value ?? 0n,
      })),
    };
  }

  private containerUsage(
    status: PodStatus,
    { attributes, cpu, memory, writableLayer }: cri.ContainerStats,
  ): ContainerUsage {
    const { id = '', labels = {}, metadata } = attributes ?? {};
    const known = allStatusesOf(status).find(({ containerID }) => containerID?.endsWith(`//${id}`));
    const startedAt = parseTime(known?.state?.running?.startedAt ?? '') ?? 0;
    const at = cpu ? millisecondsOf(cpu.timestamp) : this.source.clock.now();
    const cpuNanoseconds = Number(cpu?.usageCoreNanoSeconds?.value ?? 0n);
    const measured = this.rates.observe(id, cpuNanoseconds, at, startedAt || this.startedAt);
    return {
      id,
      name: labels[containerNameLabel] ?? metadata?.name ?? '',
      image: known?.image ?? '',
      startedAt,
      at,
      cpuNanoseconds,
      cpuNanoCores: Number(cpu?.usageNanoCores?.value ?? measured),
      ...memoryOf(memory),
      writableLayerBytes: Number(writableLayer?.usedBytes?.value ?? 0n),
    };
  }

  private nodeUsage(machine: MachineUsage | undefined, pods: readonly PodUsage[]): ResourceUsage {
    const { clock, memoryCapacity, nodeName } = this.source;
    const at = clock.now();
    const used = sumOf(pods, at);
    if (machine === undefined) {
      return pretendedUsage(used, {
        podNanoseconds: this.rates.total,
        upFor: Math.max(0, at - this.startedAt),
        memoryCapacity,
      });
    }
    const { interfaces: _, upFor, ...counters } = machine;
    return { ...counters, at, cpuNanoCores: this.nodeRate.observe(nodeName, machine.cpuNanoseconds, at, at - upFor) };
  }
}

/** A machine that does not exist uses what its pods use, and a little for itself. */
function pretendedUsage(
  pods: ResourceUsage,
  node: { readonly podNanoseconds: number; readonly upFor: Milliseconds; readonly memoryCapacity: number },
): ResourceUsage {
  const memoryWorkingSetBytes = pods.memoryWorkingSetBytes + ownMemoryBytes;
  return {
    ...pods,
    cpuNanoseconds: node.podNanoseconds + (node.upFor * ownNanoCores) / 1000,
    cpuNanoCores: pods.cpuNanoCores + ownNanoCores,
    memoryUsageBytes: pods.memoryUsageBytes + ownMemoryBytes,
    memoryWorkingSetBytes,
    memoryRssBytes: pods.memoryRssBytes + ownMemoryBytes,
    memoryAvailableBytes: Math.max(0, node.memoryCapacity - memoryWorkingSetBytes),
  };
}

type MemoryFields = Omit<ResourceUsage, 'at' | 'cpuNanoseconds' | 'cpuNanoCores'>;

function memoryOf(memory: cri.MemoryUsage | undefined): MemoryFields {
  const number = (value: cri.UInt64Value | undefined) => Number(value?.value ?? 0n);
  return {
    memoryUsageBytes: number(memory?.usageBytes),
    memoryWorkingSetBytes: number(memory?.workingSetBytes),
    memoryRssBytes: number(memory?.rssBytes),
    memoryAvailableBytes: memory?.availableBytes && number(memory.availableBytes),
    pageFaults: number(memory?.pageFaults),
    majorPageFaults: number(memory?.majorPageFaults),
  };
}

function sumOf(parts: readonly ResourceUsage[], at: Milliseconds): ResourceUsage {
  const sum = (amount: (part: ResourceUsage) => number) => parts.reduce((total, part) => total + amount(part), 0);
  return {
    at,
    cpuNanoseconds: sum(({ cpuNanoseconds }) => cpuNanoseconds),
    cpuNanoCores: sum(({ cpuNanoCores }) => cpuNanoCores),
    memoryUsageBytes: sum(({ memoryUsageBytes }) => memoryUsageBytes),
    memoryWorkingSetBytes: sum(({ memoryWorkingSetBytes }) => memoryWorkingSetBytes),
    memoryRssBytes: sum(({ memoryRssBytes }) => memoryRssBytes),
    memoryAvailableBytes: undefined,
    pageFaults: sum(({ pageFaults }) => pageFaults),
    majorPageFaults: sum(({ majorPageFaults }) => majorPageFaults),
  };
}
