import type { Pod } from '@orrery/api/objects';
import type { FolderUse, Machine } from '../node/machine.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { bytesOf } from '../resources/resource-amount.ts';
import type { NodeUsage, PodUsage } from '../stats/node-usage.ts';
import { podLogFolder } from '../volumes/pod-folders.ts';
import type { PodConsumption, Supplies, Supply } from './pod-consumption.ts';

/** Linux's default for small machines. */
const simulatedPidsMax = 32_768;

/** Measures what the node has left and what its pods use. On a real machine the first costs the same however many pods there are. */
export class ConsumptionMeter {
  private imageFolder: string | undefined;

  constructor(
    private readonly context: NodeContext,
    private readonly machine: Machine,
    private readonly usage: () => Promise<NodeUsage>,
  ) {}

  async supplies(): Promise<Supplies> {
    const { policy, memoryCapacity, cri } = this.context;
    if (
      this.imageFolder === undefined &&
      policy.eviction.thresholds.some(({ signal }) => signal.startsWith('imagefs'))
    ) {
      this.imageFolder = (await cri.imageFsInfo({})).imageFilesystems[0]?.fsId?.mountpoint;
    }
    const supplies = await (this.machine.supplies?.(this.imageFolder) ?? this.simulatedSupplies());
    const reserved = policy.reserved.get('memory')?.toNumber();
    if (!reserved) return supplies;
    const used = (await this.usage()).pods.map(({ memoryWorkingSetBytes }) => memoryWorkingSetBytes);
    return { ...supplies, 'allocatableMemory.available': leftOf(memoryCapacity - reserved, used) };
  }

  /** `withFolders`: logs and emptyDirs are counted too, file by file. */
  async consumption(pods: readonly Pod[], withFolders: boolean): Promise<PodConsumption[]> {
    const usages = new Map((await this.usage()).pods.map((usage) => [usage.pod.metadata.uid, usage]));
    const measure = async (path: string) =>
      (withFolders && (await this.machine.folderUse?.(path))) || { bytes: 0, inodes: 0 };
    const all: PodConsumption[] = [];
    for (const pod of pods) all.push(await this.ofPod(pod, usages.get(pod.metadata.uid), measure));
    return all;
  }

  private async ofPod(
    pod: Pod,
    usage: PodUsage | undefined,
    measure: (path: string) => Promise<FolderUse>,
  ): Promise<PodConsumption> {
    const { folders, sandbox } = this.context;
    const { namespace = '', uid } = pod.metadata;
    const total = {
      memory: usage?.memoryWorkingSetBytes ?? 0,
      pids: usage?.processes ?? 0,
      'ephemeral-storage': 0,
      inodes: 0,
    };
    const containers = new Map<string, Partial<typeof total>>();
    const emptyDirBytes = new Map<string, number>();
    for (const { name, writableLayerBytes, memoryWorkingSetBytes } of usage?.containers ?? []) {
      const logs = await measure(`${sandbox.podLogsFolder}/${podLogFolder(namespace, pod.metadata.name, uid)}/${name}`);
      containers.set(name, { memory: memoryWorkingSetBytes, 'ephemeral-storage': writableLayerBytes + logs.bytes });
      total['ephemeral-storage'] += writableLayerBytes + logs.bytes;
      total.inodes += logs.inodes;
    }
    for (const { name, emptyDir } of pod.spec.volumes ?? []) {
      // The kernel bounds those in memory.
      if (!emptyDir || emptyDir.medium) continue;
      const { bytes, inodes } = await measure(folders.volume(uid, 'empty-dir', name));
      emptyDirBytes.set(name, bytes);
      total['ephemeral-storage'] += bytes;
      total.inodes += inodes;
    }
    return { pod, total, containers, emptyDirBytes };
  }

  /** A machine that does not exist has what its pods leave. */
  private async simulatedSupplies(): Promise<Supplies> {
    const { pods, memoryWorkingSetBytes } = await this.usage();
    const written = pods.flatMap(({ containers }) => containers.map(({ writableLayerBytes }) => writableLayerBytes));
    const disk = leftOf(bytesOf(this.context.capacity['ephemeral-storage'] ?? '0'), written);
    return {
      'memory.available': leftOf(this.context.memoryCapacity, [memoryWorkingSetBytes]),
      'nodefs.available': disk,
      'imagefs.available': disk,
      'pid.available': leftOf(
        simulatedPidsMax,
        pods.map(({ processes }) => processes),
      ),
    };
  }
}

function leftOf(capacity: number, used: readonly number[]): Supply {
  return {
    capacity,
    available: Math.max(
      0,
      used.reduce((left, amount) => left - amount, capacity),
    ),
  };
}
