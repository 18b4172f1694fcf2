import type { NamespacesProblem } from '@orrery/container-runtime';
import type { RunMode } from '@orrery/service';

/** How pods would run a local binary on this host. */
export interface RunModeCheck {
  /** Absent where they cannot. */
  readonly mode?: RunMode;
  readonly detail: string;
  /** How to get namespaces. Absent where the host has them. */
  readonly fix?: string;
  readonly limits: readonly string[];
}

const commonLimits = ['it is no sandbox, has no files of the image, and enforces no resource limits'];

const limits: Record<RunMode, string[]> = {
  namespaces: [
    'Services carry only TCP, and there are no NodePorts, NetworkPolicies or IPv6',
    "pods do not reach this host's loopback, and other hosts only on ports 80, 443 and those of Services",
    ...commonLimits,
  ],
  plain: [
    "pods share this host's ports, so two with the same fixed port collide",
    'a binary reaches no pod IP, Service or cluster DNS, and network faults are rejected',
    'volumes are not at their mount paths: only paths in arguments and variables are rewritten',
    'clients must read KUBECONFIG, since the in-cluster token file is absent; --leader-elect is turned off',
    ...commonLimits,
  ],
};

/** `problem`: why the host gives pods no namespaces. */
export function runModeCheck(platform: NodeJS.Platform, problem: NamespacesProblem | undefined): RunModeCheck {
  if (platform === 'win32')
    return { detail: 'pods cannot run local binaries on Windows', fix: 'use WSL 2', limits: [] };
  if (problem === undefined) {
    const detail = 'each pod has its own mounts, IP and cluster DNS';
    return { mode: 'namespaces', detail, limits: limits.namespaces };
  }
  const fix = platform === 'linux' ? linuxFix(problem) : 'use a Linux virtual machine';
  return { mode: 'plain', detail: `pods run in plain mode: ${problem.message}`, fix, limits: limits.plain };
}

function linuxFix({ sysctl }: NamespacesProblem): string {
  if (sysctl) {
    const allowing = sysctl.name.startsWith('user.max') ? 15_000 : 1 - Number(sysctl.value);
    return `sudo sysctl -w ${sysctl.name}=${allowing}`;
  }
  return 'install util-linux, iproute2 and hostname; in a container, allow user namespaces in its seccomp and AppArmor profiles';
}
