import type { Pod } from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import type { Durations } from '@orrery/service';
import type { NodeRequests } from '../admission/node-requests.ts';
import type { NodePolicy } from '../configuration/node-policy.ts';
import { qosClass } from '../pod-lifecycle/qos-class.ts';
import { allHugePageLimits, cgroupParent, classCgroup, podResources, sharesOf } from '../resources/linux-resources.ts';
import { bytesOf, milliOf } from '../resources/resource-amount.ts';
import { type CgroupLimits, type CgroupTree, slicePath } from './cgroup-files.ts';

export interface PodCgroupsOptions {
  /** Undefined on a machine without cgroups. */
  readonly tree: CgroupTree | undefined;
  readonly root: string | undefined;
  readonly driver: NodePolicy['cgroupDriver'];
  readonly policy: NodePolicy;
  readonly capacity: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
  readonly requests: NodeRequests;
  readonly durations: Durations;
}

/**
 * The cgroups above containers: one for all pods, one for each lower class of service, one for each pod. They give requests their weight between
 * pods. A runtime may remove them while they are empty, so they are written before each start of a container.
 */
export class PodCgroups {
  /** By pod uid. */
  private readonly written = new Map<string, cri.LinuxContainerResources>();

  constructor(private readonly options: PodCgroupsOptions) {}

  /** Files of version 2 that the runtime is to write for each container. */
  get containerFiles(): Record<string, string> {
    const { tree, policy } = this.options;
    return tree?.version === 2 && !policy.singleProcessOomKill ? { 'memory.oom.group': '1' } : {};
  }

  get enforcesLimits(): boolean {
    return this.options.tree !== undefined;
  }

  memoryLimitOf(pod: Pod): bigint | undefined {
    return this.written.get(pod.metadata.uid)?.memoryLimitInBytes;
  }

  /** Gives the pod's cgroup the pod's size. */
  async fit(pod: Pod): Promise<void> {
    if (this.options.tree) await this.write(pod, podResources(pod));
  }

  /** Like `fit`, but lowers no limit: containers may still have their old size. Where that is not known, there is no limit until `fit`. */
  async widen(pod: Pod): Promise<void> {
    const [before, wanted] = [this.written.get(pod.metadata.uid), podResources(pod)];
    for (const name of ['cpuQuota', 'memoryLimitInBytes'] as const) {
      const old = before?.[name] ?? 0n;
      if (old === 0n || (wanted[name] !== 0n && old > wanted[name])) wanted[name] = old;
    }
    await this.write(pod, wanted);
  }

  /** The pod has ended: its class loses its weight. */
  async ended(pod: Pod): Promise<void> {
    const isShared = qosClass(pod) === 'Burstable' && this.options.requests.burstableMilliCpu > 0;
    if (this.written.delete(pod.metadata.uid) && isShared) await this.writeClass(pod);
  }

  /** A pod that only the runtime remembers has no class any more: it is looked for in each. */
  async remove(pod: Pod): Promise<void> {
    const { tree, root, durations } = this.options;
    if (!tree) return;
    for (const quality of pod.status.qosClass ? [qosClass(pod)] : ['Guaranteed', 'Burstable', 'BestEffort']) {
      const path = this.named(cgroupParent({ ...pod, status: { qosClass: quality } }, root));
      await durations.time(() => tree.remove(path), 'destroy');
    }
  }

  /** The pod's own first: from then on those above it are not empty. */
  private async write(pod: Pod, limits: cri.LinuxContainerResources): Promise<void> {
    const { tree, root, policy, capacity, allocatable, durations } = this.options;
    const hugepageLimits = allHugePageLimits(limits.hugepageLimits, capacity);
    const setOwn = () => this.set(cgroupParent(pod, root), { ...limits, hugepageLimits, pidsMax: policy.podPidsLimit });
    await (tree ? durations.time(setOwn, this.written.has(pod.metadata.uid) ? 'update' : 'create') : setOwn());
    this.written.set(pod.metadata.uid, limits);
    const reserved = policy.reserved.get('memory')?.toNumber();
    const allPods = {
      cpuShares: sharesOf(milliOf(allocatable.cpu ?? '0')),
      ...(reserved && { memoryLimitInBytes: BigInt(Math.max(0, bytesOf(capacity.memory ?? '0') - reserved)) }),
    };
    await Promise.all([this.set(classCgroup('Guaranteed', root), allPods), this.writeClass(pod)]);
  }

  private async writeClass(pod: Pod): Promise<void> {
    const { root, requests } = this.options;
    const quality = qosClass(pod);
    if (quality === 'Guaranteed') return;
    await this.set(classCgroup(quality, root), {
      cpuShares: sharesOf(quality === 'Burstable' ? requests.burstableMilliCpu : 0),
    });
  }

  private async set(path: string, limits: CgroupLimits): Promise<void> {
    await this.options.tree?.set(this.named(path), limits);
  }

  private named(path: string): string {
    return this.options.driver === 'systemd' ? slicePath(path) : path;
  }
}
