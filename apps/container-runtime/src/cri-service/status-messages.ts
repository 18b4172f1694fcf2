import { containerStates, criSignal, fallbackAnnotation, sandboxStates } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { InterfaceCounters } from '@orrery/runtime';
import type { ImageRecord } from './images.ts';
import type { ContainerRecord, SandboxRecord } from './records.ts';
import type { ContainerUsage } from './runtime-driver.ts';

/** How records read as CRI messages. */
export function toSandboxStatus(sandbox: SandboxRecord): cri.PodSandboxStatus {
  const [ip = '', ...more] = sandbox.ips;
  return {
    ...toSandbox(sandbox),
    network: { ip, additionalIps: more.map((additional) => ({ ip: additional })) },
    linux: { namespaces: { options: sandbox.config.linux?.securityContext?.namespaceOptions } },
  };
}

export function toSandbox(sandbox: SandboxRecord): cri.PodSandbox {
  return {
    id: sandbox.id,
    metadata: sandbox.config.metadata,
    state: sandbox.phase === 'ready' ? sandboxStates.ready : sandboxStates.notReady,
    createdAt: sandbox.createdAt,
    labels: sandbox.config.labels,
    annotations: sandbox.config.annotations,
    runtimeHandler: sandbox.runtimeHandler,
  };
}

export function toContainer(container: ContainerRecord): cri.Container {
  return {
    id: container.id,
    podSandboxId: container.sandboxId,
    metadata: container.config.metadata,
    image: container.config.image,
    imageRef: container.imageRef,
    state: containerStates[container.lifecycle.phase],
    createdAt: container.createdAt,
    labels: container.config.labels,
    annotations: container.config.annotations,
    imageId: container.imageId,
  };
}

export function toContainerStatus(container: ContainerRecord): cri.ContainerStatus {
  const { lifecycle, config, user } = container;
  const exit = lifecycle.phase === 'exited' ? lifecycle : undefined;
  return {
    id: container.id,
    metadata: config.metadata,
    state: containerStates[lifecycle.phase],
    createdAt: container.createdAt,
    startedAt: lifecycle.phase === 'created' ? 0n : lifecycle.startedAt,
    finishedAt: exit?.finishedAt ?? 0n,
    exitCode: exit?.exitCode ?? 0,
    image: config.image,
    imageRef: container.imageRef,
    reason: exit?.reason ?? '',
    message: exit?.message ?? '',
    labels: config.labels,
    annotations: config.annotations,
    mounts: config.mounts,
    logPath: container.logPath,
    resources: { linux: container.resources, windows: undefined },
    imageId: container.imageId,
    user: {
      linux: {
        uid: BigInt(user.uid),
        gid: BigInt(user.gid),
        supplementalGroups: user.supplementalGroups.map(BigInt),
      },
    },
    stopSignal: criSignal(container.stopSignal),
  };
}

export function toImage(image: ImageRecord): cri.Image {
  const uid = /^\d+(?=:|$)/.exec(image.user)?.[0];
  return {
    id: image.id,
    repoTags: [...image.repoTags],
    repoDigests: [...image.repoDigests],
    size: BigInt(image.sizeBytes),
    uid: uid === undefined ? undefined : { value: BigInt(uid) },
    username: uid === undefined ? (image.user.split(':')[0] ?? '') : '',
    spec: {
      image: image.repoTags[0] ?? image.id,
      annotations: Object.fromEntries(
        Object.entries(image.fallbacks ?? {}).map(([reference, reason]) => [fallbackAnnotation(reference), reason]),
      ),
      userSpecifiedImage: '',
      runtimeHandler: '',
      imageRef: '',
    },
    pinned: false,
  };
}

export function toContainerStats(
  container: ContainerRecord,
  usage: ContainerUsage,
  timestamp: bigint,
  mountpoint: string,
): cri.ContainerStats {
  return {
    attributes: {
      id: container.id,
      metadata: container.config.metadata,
      labels: container.config.labels,
      annotations: container.config.annotations,
    },
    cpu: {
      timestamp,
      usageCoreNanoSeconds: { value: usage.cpuNanoseconds },
      usageNanoCores: usage.cpuNanoCores === undefined ? undefined : { value: usage.cpuNanoCores },
      psi: undefined,
    },
    memory: {
      timestamp,
      workingSetBytes: { value: usage.memoryWorkingSetBytes },
      availableBytes: availableBytes(container, usage),
      usageBytes: { value: usage.memoryUsageBytes },
      rssBytes: { value: usage.memoryRssBytes },
      pageFaults: { value: usage.pageFaults },
      majorPageFaults: { value: usage.majorPageFaults },
      psi: undefined,
    },
    writableLayer: {
      timestamp,
      fsId: { mountpoint },
      usedBytes: { value: BigInt(usage.writableLayer.bytes) },
      inodesUsed: { value: BigInt(usage.writableLayer.inodes) },
    },
    swap: undefined,
    io: undefined,
  };
}

/** What a pod uses: the sum of its running containers, and its own network. */
export function toSandboxStats(
  { id, config }: SandboxRecord,
  running: readonly { readonly container: ContainerRecord; readonly usage: ContainerUsage }[],
  interfaces: readonly InterfaceCounters[],
  timestamp: bigint,
  mountpoint: string,
): cri.PodSandboxStats {
  const usages = running.map(({ usage }) => usage);
  const sum = (amount: (usage: ContainerUsage) => bigint) => ({
    value: usages.reduce((total, usage) => total + amount(usage), 0n),
  });
  const [first, ...others] = interfaces.map(toInterfaceUsage);
  return {
    attributes: { id, metadata: config.metadata, labels: config.labels, annotations: config.annotations },
    linux: {
      cpu: {
        timestamp,
        usageCoreNanoSeconds: sum(({ cpuNanoseconds }) => cpuNanoseconds),
        usageNanoCores: undefined,
        psi: undefined,
      },
      memory: {
        timestamp,
        workingSetBytes: sum(({ memoryWorkingSetBytes }) => memoryWorkingSetBytes),
        availableBytes: undefined,
        usageBytes: sum(({ memoryUsageBytes }) => memoryUsageBytes),
        rssBytes: sum(({ memoryRssBytes }) => memoryRssBytes),
        pageFaults: sum(({ pageFaults }) => pageFaults),
        majorPageFaults: sum(({ majorPageFaults }) => majorPageFaults),
        psi: undefined,
      },
      network: first && { timestamp, defaultInterface: first, interfaces: others },
      process: { timestamp, processCount: sum(({ processes }) => BigInt(processes)) },
      containers: running.map(({ container, usage }) => toContainerStats(container, usage, timestamp, mountpoint)),
      io: undefined,
    },
    windows: undefined,
  };
}

function toInterfaceUsage(usage: InterfaceCounters): cri.NetworkInterfaceUsage {
  return {
    name: usage.name,
    rxBytes: { value: usage.receivedBytes },
    rxErrors: { value: usage.receiveErrors },
    txBytes: { value: usage.sentBytes },
    txErrors: { value: usage.sendErrors },
  };
}

/** Up to the container's limit; unknown where it has none. */
function availableBytes(
  { resources }: ContainerRecord,
  { memoryWorkingSetBytes }: ContainerUsage,
): cri.UInt64Value | undefined {
  const limit = resources?.memoryLimitInBytes ?? 0n;
  return limit > memoryWorkingSetBytes ? { value: limit - memoryWorkingSetBytes } : undefined;
}
