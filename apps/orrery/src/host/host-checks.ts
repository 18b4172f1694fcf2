import type { HostFacts } from './host-facts.ts';
import { howToInstall, type Program } from './packages.ts';

/** One requirement and whether the host meets it. `orrery doctor` prints these, and `orrery up` chooses by them. */
export interface HostCheck {
  readonly name: string;
  /** `nats` and `containers` cannot run without it. Without an `optional` one, only what `detail` names is lost. */
  readonly neededFor: 'nats' | 'containers' | 'optional';
  readonly ok: boolean;
  /** What was found, or what is wrong. */
  readonly detail: string;
  /** A command where one exists, else an instruction. Absent when `ok`. */
  readonly fix?: string;
}

const containerPrograms = ['runc', 'iptables', 'ip', 'cni-plugins', 'busybox', 'mount', 'unshare', 'nsenter'] as const;

/** What real containers lose without each. */
const extras = [
  ['conntrack', 'UDP clients keep sending to removed endpoints'],
  ['setfattr', 'binaries in images lose their file capabilities'],
  ['mkfs.ext4', 'volume sizes are not enforced'],
  ['curl', 'the example image has no curl'],
  ['script', 'containers and kubectl exec get no terminal'],
] as const;

/** The same for programs that nearly every host has. They are listed only where they are missing. */
const usualPrograms = [
  ['find', 'fsGroup does not apply to directories'],
  ['mountpoint', 'PersistentVolumeClaims cannot be mounted'],
  ['losetup', 'volumes cannot be block devices or have enforced sizes'],
  ['findmnt', 'volumes with enforced sizes cannot be copied'],
  ['fsfreeze', 'volumes with enforced sizes cannot be copied'],
  ['setsid', 'volumes with enforced sizes cannot be copied'],
  ['resize2fs', 'volumes with enforced sizes cannot grow'],
  ['blkid', 'local volumes cannot be disks'],
  ['flock', 'each node unpacks its own copy of an image'],
  ['fallocate', "containers' raw output stays on disk"],
  ['kill', 'exec commands outlive their timeout'],
  ['tc', 'pods cannot get network delay faults'],
  ['perl', 'pods cannot have hostUsers: false'],
] as const;

/** The checks that apply to the platform. */
export function hostChecks(facts: HostFacts): HostCheck[] {
  return [
    facts.platform === 'win32'
      ? failed('nats-server', 'nats', 'Orrery does not run NATS on Windows', 'use WSL 2')
      : programCheck(facts, 'nats-server', 'nats'),
    ...(facts.platform === 'linux' ? linuxChecks(facts) : [notLinux(facts)]),
    programCheck(facts, 'kubectl', 'optional', 'the examples use it'),
  ];
}

/** The failed checks that rule a feature out. */
export function obstaclesTo(feature: 'nats' | 'containers', checks: readonly HostCheck[]): HostCheck[] {
  return checks.filter(({ ok, neededFor }) => !ok && neededFor === feature);
}

/** A failed check in one line. */
export function problemAndFix({ detail, fix }: HostCheck): string {
  return `${detail}: ${fix}`;
}

function notLinux({ platform }: HostFacts): HostCheck {
  const fix = platform === 'win32' ? 'use WSL 2' : 'use a Linux virtual machine';
  return failed('linux', 'containers', `real containers need Linux, this is ${platform}`, fix);
}

function linuxChecks(facts: HostFacts): HostCheck[] {
  return [
    ...privilegeChecks(facts),
    cgroupCheck(facts),
    facts.isDataOnOverlay
      ? failed(
          'data-folder',
          'containers',
          'the data directory is on overlayfs, which cannot hold container layers',
          'choose a directory on a volume with --data',
        )
      : passed('data-folder', 'containers', 'not on overlayfs'),
    ...fileSystemCheck(facts),
    ...containerPrograms.map((program) => programCheck(facts, program, 'containers')),
    ...staticBusyboxCheck(facts),
    ...firewallCheck(facts),
    ...moduleCheck(facts),
    ...extras.map(([program, loss]) => programCheck(facts, program, 'optional', loss)),
    ...usualPrograms.map(([program, loss]) => programCheck(facts, program, 'optional', loss)).filter(({ ok }) => !ok),
  ];
}

function privilegeChecks({ isRoot, missingCapabilities }: HostFacts): HostCheck[] {
  if (!isRoot)
    return [
      failed(
        'root',
        'containers',
        'real containers need root by default',
        'run with sudo, or use --containers runc for rootless ones',
      ),
    ];
  const missing = missingCapabilities.map((name) => `CAP_${name}`).join(' and ');
  return [
    passed('root', 'containers', 'user 0'),
    missing
      ? failed('capabilities', 'containers', `root lacks ${missing} here`, 'start the container with --privileged')
      : passed('capabilities', 'containers', 'CAP_NET_ADMIN and CAP_SYS_ADMIN'),
  ];
}

function cgroupCheck({ cgroups, isRoot }: HostFacts): HostCheck {
  if (cgroups === undefined)
    return failed('cgroups', 'containers', 'no cgroups are mounted', 'mount -t cgroup2 none /sys/fs/cgroup');
  // Other users can never write there, which says nothing about root.
  if (isRoot && !cgroups.isWritable)
    return failed('cgroups', 'containers', '/sys/fs/cgroup is read-only', 'start the container with --privileged');
  const missing = cgroups.missingControllers ?? [];
  if (missing.length > 0) {
    const fix = 'delegate them to this container (systemd: Delegate=yes), or enable them in the kernel';
    return failed('cgroups', 'containers', `cgroup controllers are missing: ${missing.join(', ')}`, fix);
  }
  return passed('cgroups', 'containers', `v${cgroups.version}`);
}

/** Optional, because only a mount can tell for certain. */
function fileSystemCheck({ unfitDataFileSystem: name }: HostFacts): HostCheck[] {
  if (name === undefined) return [];
  const problem = `the data directory is on ${name}, which usually cannot hold container layers`;
  return [
    failed('data-file-system', 'optional', problem, 'choose a directory on ext4, XFS, Btrfs or tmpfs with --data'),
  ];
}

function staticBusyboxCheck({ programs, isBusyboxDynamic, packageManager, isRoot }: HostFacts): HostCheck[] {
  if (programs.busybox === undefined) return [];
  if (!isBusyboxDynamic) return [passed('static-busybox', 'optional', programs.busybox)];
  const problem = `${programs.busybox} is linked dynamically, so shareProcessNamespace and images built from it fail`;
  return [failed('static-busybox', 'optional', problem, howToInstall('busybox', packageManager, isRoot))];
}

function moduleCheck({ iptablesModules, packageManager, isRoot }: HostFacts): HostCheck[] {
  if (iptablesModules === undefined) return [];
  const { release, missing } = iptablesModules;
  if (missing.length === 0) return [passed('kernel-modules', 'optional', 'those of iptables are installed')];
  const fix =
    packageManager === 'dnf'
      ? `${isRoot ? '' : 'sudo '}dnf install kernel-modules-extra-${release}`
      : `install the package with the further modules of kernel ${release}, or reboot if the kernel was updated`;
  const problem = `the kernel lacks the modules ${missing.join(', ')}, so Services and hostPorts may get no iptables rules`;
  return [failed('kernel-modules', 'optional', problem, fix)];
}

function firewallCheck({ firewalldFix }: HostFacts): HostCheck[] {
  if (firewalldFix === undefined) return [];
  return [
    failed('firewalld', 'optional', 'firewalld rejects what pods send to cluster DNS and the API server', firewalldFix),
  ];
}

export function programCheck(
  facts: HostFacts,
  program: Program,
  neededFor: HostCheck['neededFor'],
  loss?: string,
): HostCheck {
  const path = facts.programs[program];
  if (path !== undefined) return passed(program, neededFor, path);
  const problem = program === 'cni-plugins' ? 'the CNI plugins were not found' : `${program} was not found`;
  const fix = howToInstall(program, facts.packageManager, facts.isRoot);
  return failed(program, neededFor, loss ? `${problem} (${loss})` : problem, fix);
}

export function passed(name: string, neededFor: HostCheck['neededFor'], detail: string): HostCheck {
  return { name, neededFor, ok: true, detail };
}

export function failed(name: string, neededFor: HostCheck['neededFor'], detail: string, fix: string): HostCheck {
  return { name, neededFor, ok: false, detail, fix };
}
