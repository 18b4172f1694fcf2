import type * as cri from '@orrery/proto/cri';

/** What is set on a cgroup. A limit of 0 is none; one that is left out stays as it is. */
export type CgroupLimits = Pick<cri.LinuxContainerResources, 'cpuShares'> &
  Partial<Pick<cri.LinuxContainerResources, 'cpuQuota' | 'memoryLimitInBytes' | 'hugepageLimits'>> & {
    readonly pidsMax?: number;
  };

/** The kernel's tree of cgroups. Paths begin at its root. */
export interface CgroupTree {
  readonly version: 1 | 2;
  /** Makes the cgroup and those above it where they are missing. */
  set(path: string, limits: CgroupLimits): Promise<void>;
  /** Removes a cgroup without processes from every hierarchy; nothing happens where there is none. */
  remove(path: string): Promise<void>;
}

/** The files that say the limits, with their texts. A name begins with its controller. */
export function cgroupFiles(version: 1 | 2, limits: CgroupLimits): Map<string, string> {
  const { cpuShares, cpuQuota, memoryLimitInBytes, hugepageLimits = [], pidsMax } = limits;
  const [bytesFile, unlimited] = version === 1 ? ['limit_in_bytes', '-1'] : ['max', 'max'];
  const files = new Map<string, string>();
  if (version === 1) files.set('cpu.shares', `${cpuShares}`);
  // Shares go from 2 to 262,144, weights from 1 to 10,000.
  else files.set('cpu.weight', `${1n + ((cpuShares - 2n) * 9_999n) / 262_142n}`);
  if (cpuQuota !== undefined) files.set(version === 1 ? 'cpu.cfs_quota_us' : 'cpu.max', `${cpuQuota || unlimited}`);
  if (memoryLimitInBytes !== undefined) files.set(`memory.${bytesFile}`, `${memoryLimitInBytes || unlimited}`);
  for (const { pageSize, limit } of hugepageLimits) files.set(`hugetlb.${pageSize}.${bytesFile}`, `${limit}`);
  if (pidsMax) files.set('pids.max', `${pidsMax}`);
  return files;
}

/** The path under systemd, where each slice repeats its parents' names: `/a/b-c` is `/a.slice/a-b_c.slice`. */
export function slicePath(path: string): string {
  const names = path.replaceAll('-', '_').split('/').filter(Boolean);
  return names.map((_, at) => `/${names.slice(0, at + 1).join('-')}.slice`).join('');
}
