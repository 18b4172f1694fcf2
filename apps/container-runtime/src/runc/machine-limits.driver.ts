import { readFile } from 'node:fs/promises';
import { release } from 'node:os';
import type { Logger, Processes } from '@orrery/runtime';
import { isInUserNamespace, rootlessHost } from '@orrery/runtime';
import { exists } from '../files/exists.driver.ts';
import { capabilities } from './capabilities.ts';
import { type DeviceRule, parseDeviceList } from './device-list.ts';

/** What sandboxes and containers that Orrery itself runs in may forbid. */
export interface MachineLimits {
  /** Lowest OOM score that a process of ours may have. */
  readonly oomScoreMin: number;
  /** Without `CAP_`. */
  readonly capabilities: readonly string[];
  /** On cgroup v1, the only devices that a container can be allowed; absent for all. On v2 the kernel applies that limit by itself. */
  readonly devices?: readonly DeviceRule[] | undefined;
  /** Whether a limit for memory and swap together can be set. */
  readonly countsSwap: boolean;
  /** A rootless cluster has none unless they are delegated. */
  readonly hasCgroups: boolean;
  readonly cgroupVersion: 1 | 2;
  readonly limitsHugePages: boolean;
  readonly recursiveReadOnlyMounts: boolean;
  readonly userNamespaces: boolean;
}

export const noLimits: MachineLimits = {
  oomScoreMin: -1000,
  capabilities,
  countsSwap: true,
  hasCgroups: true,
  cgroupVersion: 2,
  limitsHugePages: true,
  recursiveReadOnlyMounts: true,
  userNamespaces: true,
};

/** Tries it in a process that is started as containers are; nothing else tells whether the kernel will agree. */
const probe = `
read score </proc/self/oom_score_adj
echo "$score"
while read name value; do [ "$name" = CapBnd: ] && echo "$value"; done </proc/self/status
(echo -1000 >/proc/self/oom_score_adj) 2>/dev/null && echo free
`;

/** Finds out once what this machine forbids, and says so in the log. */
export async function findMachineLimits(processes: Processes, logger: Logger): Promise<MachineLimits> {
  const { stdout } = await processes.run('sh', ['-c', probe]);
  const [score = '', mask = '', freedom] = stdout.split('\n');
  const allowed = BigInt(`0x${mask || 'ffffffffffffffff'}`);
  const controllers = await readFile('/sys/fs/cgroup/cgroup.controllers', 'utf8').catch(() => undefined);
  const userNamespacesMax = Number(await readFile('/proc/sys/user/max_user_namespaces', 'utf8').catch(() => 0));
  const limits: MachineLimits = {
    oomScoreMin: freedom === 'free' ? noLimits.oomScoreMin : Number(score),
    capabilities: capabilities.filter((_name, bit) => (allowed >> BigInt(bit)) & 1n),
    devices: parseDeviceList(await readFile('/sys/fs/cgroup/devices/devices.list', 'utf8').catch(() => '')),
    countsSwap: (await exists('/sys/fs/cgroup/memory')) ? await exists(swapLimitFile) : true,
    hasCgroups: rootlessHost()?.hasCgroups ?? true,
    cgroupVersion: controllers === undefined ? 1 : 2,
    limitsHugePages: controllers?.includes('hugetlb') ?? (await exists('/sys/fs/cgroup/hugetlb')),
    recursiveReadOnlyMounts: hasKernel('5.12'),
    // From this kernel on tmpfs can be id-mapped, which every pod has.
    userNamespaces:
      !isInUserNamespace() && hasKernel('6.3') && userNamespacesMax > 0 && (await exists('/usr/bin/perl')),
  };
  for (const [message, fields] of restrictions(limits)) logger.warn(message, fields);
  return limits;
}

/** In the older hierarchy the kernel may be told not to count swap; in the newer one runc does without. */
const swapLimitFile = '/sys/fs/cgroup/memory/memory.memsw.limit_in_bytes';

function restrictions({
  oomScoreMin,
  capabilities: allowed,
  countsSwap,
}: MachineLimits): [string, Record<string, unknown>][] {
  const missing = capabilities.filter((name) => !allowed.includes(name));
  const found: [string, Record<string, unknown>][] = [];
  if (oomScoreMin > noLimits.oomScoreMin)
    found.push([
      'this machine forbids lower OOM scores: containers that should die last get the lowest',
      { oomScoreMin },
    ]);
  if (missing.length > 0)
    found.push(['this machine withholds capabilities: privileged containers lack them', { missing }]);
  if (!countsSwap) found.push(['this machine does not count swap: memory limits leave it out', {}]);
  return found;
}

function hasKernel(version: string): boolean {
  const rank = (text: string) => text.split(/\D/, 2).reduce((sum, part) => sum * 1000 + Number(part), 0);
  return rank(release()) >= rank(version);
}
