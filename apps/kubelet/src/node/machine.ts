import type { InterfaceCounters, Milliseconds } from '@orrery/runtime';
import type { CgroupTree } from '../cgroups/cgroup-files.ts';
import type { Supplies } from '../eviction/pod-consumption.ts';
import type { NumaNode } from '../hardware/stock.ts';

/** Facts about the machine that a node reports of itself. */
export interface Machine {
  facts(): Promise<MachineFacts>;
  /** Absent where the machine does not exist: then its pods are all that uses anything. */
  usage?(): Promise<MachineUsage>;
  /** The processes of kubelet and runtime; absent on a simulated machine. */
  readonly daemons?: { usage(): Promise<readonly DaemonUsage[]> };
  /** `undefined` for a rootless node without delegation. */
  cgroups?(): Promise<CgroupTree | undefined>;
  /** `imageFolder`: on the disk that holds images, where that may be another than the node's. */
  supplies?(imageFolder: string | undefined): Promise<Supplies>;
  folderUse?(path: string): Promise<FolderUse>;
  /** Needed where CPUs or memory are pinned. */
  topology?(): Promise<readonly NumaNode[]>;
}

export interface FolderUse {
  readonly bytes: number;
  readonly inodes: number;
}

/** What everything on the machine uses together. */
export interface MachineUsage {
  readonly upFor: Milliseconds;
  /** Of all processors, since the machine started. */
  readonly cpuNanoseconds: number;
  readonly memoryUsageBytes: number;
  /** Without what the kernel could give back at once. */
  readonly memoryWorkingSetBytes: number;
  readonly memoryRssBytes: number;
  readonly memoryAvailableBytes: number;
  readonly pageFaults: number;
  readonly majorPageFaults: number;
  readonly interfaces: readonly InterfaceCounters[];
}

/** What the kubelet or its runtime uses, since its own start. */
export interface DaemonUsage extends Omit<MachineUsage, 'memoryAvailableBytes' | 'interfaces'> {
  readonly name: 'kubelet' | 'runtime';
}

export interface MachineFacts {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly ephemeralStorageBytes: number;
  /** Memory that is set aside as huge pages, by resource: `hugepages-2Mi`. */
  readonly hugePages?: Readonly<Record<string, string>>;
  /** Go's names: `linux`, `amd64`. */
  readonly operatingSystem: string;
  readonly architecture: string;
  readonly kernelVersion: string;
  /** The kubelet runs in a user namespace other than the initial one. */
  readonly isInUserNamespace?: boolean;
  readonly osImage: string;
  readonly machineId: string;
  readonly systemUuid: string;
  readonly bootId: string;
  /** Texts of `/etc/resolv.conf` and `/etc/hosts`. */
  readonly resolvConf: string;
  readonly hosts: string;
}

/** The machine of a simulated node: the same for all, so that runs repeat. */
export const simulatedMachine: Machine = {
  topology: async () =>
    [0, 1].map((id) => ({ id, memoryBytes: 16 * 1024 ** 3, cores: [4 * id, 4 * id + 2].map((cpu) => [cpu, cpu + 1]) })),
  facts: async () => ({
    cpus: 8,
    memoryBytes: 32 * 1024 ** 3,
    ephemeralStorageBytes: 100 * 1024 ** 3,
    operatingSystem: 'linux',
    architecture: 'amd64',
    kernelVersion: '6.0.0-orrery',
    osImage: 'Orrery simulated node',
    machineId: '00000000000000000000000000000000',
    systemUuid: '00000000-0000-0000-0000-000000000000',
    bootId: '00000000-0000-0000-0000-000000000000',
    resolvConf: '',
    hosts: '127.0.0.1\tlocalhost\n',
  }),
};
