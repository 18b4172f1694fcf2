import {
  type Amounts,
  type Container,
  isSidecar,
  type Pod,
  parseAmounts,
  podSpecRequests,
  withoutZeros,
} from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import { limitOf, podLimits, podRequests } from '../pod-lifecycle/pod-amounts.ts';
import { initContainersOf, plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
import { type QosClass, qosClass } from '../pod-lifecycle/qos-class.ts';
import { bytesOf } from './resource-amount.ts';

const cpuPeriodMicroseconds = 100_000n;
const sharesPerCpu = 1024;
const sharesMin = 2;
const sharesMax = 262_144;
const quotaMin = 1000;

/** A container's cpu, memory and OOM settings. `memoryCapacity`: of the node, in bytes. */
export function containerResources(
  pod: Pod,
  container: Container,
  memoryCapacity: number,
): cri.LinuxContainerResources {
  const named = Object.keys({ ...pod.spec.resources?.limits, ...container.resources?.limits });
  const limits = Object.fromEntries(named.map((name) => [name, limitOf(pod, container, name) ?? '0']));
  return {
    ...linuxResources(parseAmounts({ ...limits, ...container.resources?.requests }), parseAmounts(limits)),
    oomScoreAdj: BigInt(oomScoreAdjust(pod, container, memoryCapacity)),
  };
}

/** What all containers of the pod have together, with its overhead: the pod's own cgroup. */
export function podResources(pod: Pod): cri.LinuxContainerResources {
  return linuxResources(podRequests(pod), podLimits(pod));
}

/** The same in two parts, as a runtime wants it that sizes a virtual machine. */
export function sandboxResources(pod: Pod): Pick<cri.LinuxPodSandboxConfig, 'overhead' | 'resources'> {
  const { overhead, ...spec } = pod.spec;
  const amounts = parseAmounts(overhead);
  return {
    overhead: overhead ? linuxResources(amounts, amounts) : noResources(),
    resources: podResources({ ...pod, spec }),
  };
}

function linuxResources(requests: Amounts, limits: Amounts): cri.LinuxContainerResources {
  const cpuLimit = limits.get('cpu')?.milliValue();
  return {
    ...noResources(),
    cpuShares: sharesOf(requests.get('cpu')?.milliValue() ?? 0),
    ...(cpuLimit ? { cpuPeriod: cpuPeriodMicroseconds, cpuQuota: quotaOf(cpuLimit) } : {}),
    memoryLimitInBytes: BigInt(limits.get('memory')?.toNumber() ?? 0),
    hugepageLimits: hugePageLimits(limits),
  };
}

function hugePageLimits(limits: Amounts): cri.HugepageLimit[] {
  return [...limits].flatMap(([name, amount]) => {
    const size = /^hugepages-(\d+[KMG])i$/.exec(name)?.[1];
    return size ? { pageSize: `${size}B`, limit: BigInt(amount.toNumber()) } : [];
  });
}

/** A limit for each size of huge pages that the node has: 0 where `given` names none. */
export function allHugePageLimits(
  given: readonly cri.HugepageLimit[],
  capacity: Readonly<Record<string, string>>,
): cri.HugepageLimit[] {
  return hugePageLimits(withoutZeros(parseAmounts(capacity))).map(
    ({ pageSize }) => given.find((one) => one.pageSize === pageSize) ?? { pageSize, limit: 0n },
  );
}

/** The kernel's preference for ending this container when memory runs out: Guaranteed last, BestEffort first. */
export function oomScoreAdjust(pod: Pod, container: Container, memoryCapacity: number): number {
  if (pod.spec.priorityClassName === 'system-node-critical') return -997;
  const quality = qosClass(pod);
  if (quality === 'Guaranteed') return -997;
  if (quality === 'BestEffort') return 1000;
  const requestOf = ({ resources }: Container) => bytesOf(resources?.requests?.memory ?? '0');
  // A sidecar is not to be killed before the containers that it serves.
  const serves = initContainersOf(pod).some((init) => init.name === container.name && isSidecar(init));
  const request = Math.max(requestOf(container), serves ? Math.min(...pod.spec.containers.map(requestOf)) : 0);
  const score = 1000 - Math.floor((1000 * (request + sharedMemoryRequest(pod))) / memoryCapacity);
  return Math.min(Math.max(score, 3), 999);
}

/** Each container's part of the memory that the pod requests beyond its containers. */
function sharedMemoryRequest(pod: Pod): number {
  const { resources, ...spec } = pod.spec;
  if (!resources?.requests?.memory) return 0;
  const ofContainers =
    podSpecRequests({ ...pod, spec })
      .get('memory')
      ?.toNumber() ?? 0;
  return Math.floor((bytesOf(resources.requests.memory) - ofContainers) / plannedContainersOf(pod).length);
}

/** The pod's cgroup below the node's root. */
export function cgroupParent(pod: Pod, root?: string): string {
  return `${classCgroup(qosClass(pod), root)}/pod${pod.metadata.uid}`;
}

/** The cgroup of Guaranteed pods holds those of the other classes too. */
export function classCgroup(quality: QosClass, root = '/orrery'): string {
  return `${root}/kubepods${quality === 'Guaranteed' ? '' : `/${quality.toLowerCase()}`}`;
}

export function noResources(): cri.LinuxContainerResources {
  return {
    cpuPeriod: 0n,
    cpuQuota: 0n,
    cpuShares: 0n,
    memoryLimitInBytes: 0n,
    oomScoreAdj: 0n,
    cpusetCpus: '',
    cpusetMems: '',
    hugepageLimits: [],
    unified: {},
    memorySwapLimitInBytes: 0n,
  };
}

export function sharesOf(milliCpu: number): bigint {
  return BigInt(Math.min(sharesMax, Math.max(sharesMin, Math.floor((milliCpu * sharesPerCpu) / 1000))));
}

function quotaOf(milliCpu: number): bigint {
  return BigInt(Math.max(quotaMin, Math.floor((milliCpu * Number(cpuPeriodMicroseconds)) / 1000)));
}
