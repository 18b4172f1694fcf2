import type { HostCheck } from '../../../host/host-checks.ts';

/** One thing that the probe proves of a host. */
export interface ProbeStep {
  /** What a pass has shown. */
  readonly proves: string;
  /** The checks of `orrery doctor` that explain a failure, if they fail too. */
  readonly checks: readonly string[];
  /** For a failure that none of them explains. */
  readonly fix: string;
  readonly timeoutMs: number;
}

const timeoutMs = 60_000;

/** In their order. */
export const probeSteps = {
  host: { proves: 'nothing is missing for real containers', checks: [], fix: 'run orrery doctor', timeoutMs },
  cluster: {
    proves: 'a temporary cluster is ready',
    checks: [],
    fix: 'run orrery up --containers runc, and read orrery logs',
    timeoutMs: 120_000,
  },
  claim: {
    proves: 'a PVC is bound, and its pod is scheduled',
    checks: [],
    fix: 'free disk space and memory, or choose another data directory with --data',
    timeoutMs,
  },
  network: {
    proves: 'the pod has its volumes and an IP',
    checks: ['mountpoint', 'find'],
    fix: 'install the CNI plugins bridge, host-local, loopback, portmap and bandwidth, and load the kernel modules bridge and veth',
    timeoutMs,
  },
  container: {
    proves: 'a container runs as a non-root user, and writes to its image',
    checks: ['data-file-system'],
    fix: 'choose a data directory on ext4, XFS or Btrfs with --data; if it is on one, upgrade the OCI runtime',
    timeoutMs,
  },
  'fs-group': {
    proves: 'fsGroup makes the PVC and an emptyDir writable',
    checks: ['find'],
    fix: 'choose a data directory without a default ACL, on a file system that stores owners, with --data',
    timeoutMs,
  },
  'read-only': {
    proves: 'read-only mounts reject writes',
    checks: [],
    fix: 'upgrade to runc 1.2 or later',
    timeoutMs,
  },
  terminal: {
    proves: 'a container gets a terminal',
    checks: ['script'],
    fix: "install util-linux's script, and mount devpts on /dev/pts",
    timeoutMs,
  },
  dns: {
    proves: "cluster DNS resolves a Service's name",
    checks: [],
    fix: 'load the kernel modules br_netfilter, nf_conntrack and nf_nat, and those that iptables needs',
    timeoutMs,
  },
  service: {
    proves: 'the Service forwards a connection to its pod',
    checks: [],
    fix: 'load the kernel modules br_netfilter, xt_MASQUERADE and xt_mark',
    timeoutMs,
  },
  removal: {
    proves: 'the cluster and its files are gone',
    checks: [],
    fix: 'run orrery down --data with the directory above',
    timeoutMs,
  },
} satisfies Record<string, ProbeStep>;

export type StepName = keyof typeof probeSteps;

/** With `--driver docker` the image has all binaries, so the user can change only the engine. */
export const fixesInDocker: Readonly<Partial<Record<StepName, string>>> = {
  host: 'run orrery doctor',
  cluster: 'run orrery up --driver docker, and read orrery logs',
  claim: 'give the engine more disk space and memory; docker system df shows what fills its disk',
  removal: probeSteps.removal.fix,
};
export const engineFix =
  'upgrade the engine, keep its data on ext4, XFS or Btrfs, and load the kernel modules bridge, veth, br_netfilter and nf_nat on its host';

/** What a step has found. `fix` is absent when `ok`. */
export interface StepResult {
  readonly name: StepName;
  readonly ok: boolean;
  readonly detail: string;
  readonly fix?: string;
  readonly tookMs: number;
}

/** The host has failed a step. `fix` replaces the step's own. */
export class ProbeError extends Error {
  override readonly name = 'ProbeError';
  constructor(
    message: string,
    readonly fix?: string,
  ) {
    super(message);
  }
}

export function fixOf(name: StepName, checks: readonly HostCheck[]): string {
  const step: ProbeStep = probeSteps[name];
  return checks.find((check) => !check.ok && step.checks.includes(check.name))?.fix ?? step.fix;
}
