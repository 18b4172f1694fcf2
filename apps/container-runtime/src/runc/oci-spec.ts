import { mountPropagations, namespaceModes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { ContainerPlan } from '../cri-service/runtime-driver.ts';
import type { ContainerEdits } from '../devices/cdi.driver.ts';
import type { ImageConfig } from '../images/image-manifest.ts';
import type { Confinement } from '../security/confinement.driver.ts';
import { idRangesOf } from '../security/user-namespace.ts';
import { containerCapabilities } from './capabilities.ts';
import type { DeviceRule } from './device-list.ts';
import type { MachineLimits } from './machine-limits.driver.ts';

/** What a container's specification is made from. */
export interface SpecInput {
  readonly container: ContainerPlan;
  readonly sandbox: SandboxRecord;
  readonly image: ImageConfig;
  readonly rootfs: string;
  readonly user: {
    readonly uid: number;
    readonly gid: number;
    readonly supplementalGroups: readonly number[];
    readonly home: string;
  };
  /** Namespace files of the sandbox; those left out are the host's. */
  readonly namespaces: {
    readonly network?: string;
    readonly ipc?: string;
    readonly uts?: string;
    readonly pid?: string;
    readonly user?: string;
  };
  /** The host's namespace files, where they are not those of this process. */
  readonly nodeNamespaces?: SpecInput['namespaces'] | undefined;
  /** Path in the container → file of the sandbox: hosts, resolv.conf, hostname, shm. */
  readonly podFiles: Readonly<Record<string, string>>;
  readonly cgroupsPath: string;
  readonly devices: readonly SpecDevice[];
  readonly limits: MachineLimits;
  readonly confinement?: Confinement;
  /** Of its CDI devices; their device nodes are among `devices`. */
  readonly edits?: readonly ContainerEdits[];
  /** What pods without a host name of their own see. */
  readonly nodeHostname?: string;
  readonly lockedFlags?: LockedFlags | undefined;
}

/** The flags of the host's mounts that a container in a user namespace must repeat. */
export interface LockedFlags {
  /** For read-only bind mounts, by their source. */
  readonly ofSources: ReadonlyMap<string, readonly string[]>;
  readonly proc: readonly string[];
  readonly sysfs: readonly string[];
}

export interface SpecDevice {
  readonly path: string;
  readonly type: 'c' | 'b';
  readonly major: number;
  readonly minor: number;
  readonly fileMode: number;
  readonly uid: number;
  readonly gid: number;
  /** Some of `rwm`: read, write, make. */
  readonly access: string;
}

export interface OciMount {
  readonly destination: string;
  readonly source: string;
  readonly type: string;
  readonly options: readonly string[];
}

export interface OciSpec {
  readonly process: OciProcess;
  readonly mounts: readonly OciMount[];
  readonly linux: { readonly resources: object; readonly [field: string]: unknown };
  readonly [section: string]: unknown;
}

export interface OciProcess {
  readonly terminal: boolean;
  readonly user: { readonly uid: number; readonly gid: number; readonly additionalGids: readonly number[] };
  readonly args: readonly string[];
  readonly env: readonly string[];
  readonly cwd: string;
  readonly [field: string]: unknown;
}

export const defaultMaskedPaths = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/sys/firmware',
  '/proc/scsi',
];
export const defaultReadonlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

/** The OCI runtime specification of a container, as containerd would write it. */
export function ociSpec(input: SpecInput): OciSpec {
  const { container, sandbox, rootfs, namespaces, confinement, edits = [] } = input;
  const ranges = idRangesOf(sandbox.config);
  const { config } = container;
  const security = config.linux?.securityContext;
  const privileged = security?.privileged ?? false;
  const ownPid = namespaces.pid === undefined && security?.namespaceOptions?.pid !== namespaceModes.node;
  return {
    ociVersion: '1.0.2',
    process: ociProcess(input),
    root: { path: rootfs, readonly: security?.readonlyRootfs ?? false },
    mounts: allMounts(input, privileged),
    hooks: Object.groupBy(
      edits.flatMap(({ hooks }) => hooks ?? []),
      ({ hookName }) => hookName,
    ),
    annotations: {
      'io.kubernetes.cri.container-name': config.metadata?.name ?? '',
      'io.kubernetes.cri.sandbox-id': sandbox.id,
    },
    linux: {
      // crun takes an empty path for the root cgroup, and kills all its processes when it deletes the container.
      ...(input.cgroupsPath !== '' && { cgroupsPath: input.cgroupsPath }),
      sysctl: sysctlsOf(input),
      seccomp: confinement?.seccomp,
      mountLabel: confinement?.selinux?.files,
      ...(ranges && { uidMappings: [toMapping(ranges.uids)], gidMappings: [toMapping(ranges.gids)] }),
      resources: input.limits.hasCgroups
        ? ociResources(config.linux?.resources, input.limits, privileged, input.devices)
        : {},
      devices: input.devices.map(({ access: _, ...device }) => device),
      maskedPaths: privileged ? [] : (security?.maskedPaths ?? defaultMaskedPaths),
      readonlyPaths: privileged ? [] : (security?.readonlyPaths ?? defaultReadonlyPaths),
      rootfsPropagation: needsSharedRoot(config) ? 'rshared' : 'rslave',
      namespaces: [
        { type: 'mount' },
        ...(input.limits.cgroupVersion === 2 && !privileged ? [{ type: 'cgroup' }] : []),
        ...(ownPid ? [{ type: 'pid' }] : []),
        ...Object.entries({ ...input.nodeNamespaces, ...namespaces }).map(([type, path]) => ({ type, path })),
      ],
    },
  };
}

function toMapping({ containerId, hostId, length }: cri.IDMapping): object {
  return { containerID: containerId, hostID: hostId, size: length };
}

/** runc refuses those of the machine's namespaces, but cannot tell a node's network from a pod's. */
function sysctlsOf({ sandbox, namespaces }: SpecInput): Record<string, string> {
  const all = Object.entries(sandbox.config.linux?.sysctls ?? {});
  return Object.fromEntries(
    all.filter(([name]) => namespaces.network !== undefined || !/^(net|kernel.domainname)/.test(name)),
  );
}

function ociProcess(input: SpecInput): OciProcess {
  const { container, image, user, limits, confinement, edits = [] } = input;
  const { config } = container;
  const security = config.linux?.securityContext;
  const capabilities = containerCapabilities(security, limits.capabilities);
  return {
    terminal: config.tty,
    user: {
      uid: user.uid,
      gid: user.gid,
      additionalGids: [...user.supplementalGroups, ...edits.flatMap(({ additionalGids }) => additionalGids ?? [])],
    },
    args: argumentsOf(config, image),
    env: environmentOf(input),
    cwd: config.workingDir || image.config?.WorkingDir || '/',
    // Other users than root lose them as their program starts, but for those that its file has.
    capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
    apparmorProfile: confinement?.apparmorProfile,
    selinuxLabel: confinement?.selinux?.process,
    noNewPrivileges: security?.noNewPrivs ?? false,
    oomScoreAdj: Math.max(limits.oomScoreMin, Number(config.linux?.resources?.oomScoreAdj ?? 0n)),
  };
}

/** `command` stands for the image's entrypoint and takes its arguments away too. */
function argumentsOf(config: cri.ContainerConfig, image: ImageConfig): string[] {
  if (config.command.length > 0) return [...config.command, ...config.args];
  const given = image.config?.Entrypoint ?? [];
  // As in containerd, `[""]` resets the entrypoint of the base image.
  const entrypoint = given.length === 1 && given[0] === '' ? [] : given;
  return [...entrypoint, ...(config.args.length > 0 ? config.args : (image.config?.Cmd ?? []))];
}

function environmentOf({
  container: { config },
  image,
  sandbox,
  user,
  nodeHostname = '',
  edits = [],
}: SpecInput): string[] {
  const env = new Map<string, string>([
    ['PATH', '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
    ['HOSTNAME', sandbox.config.hostname || nodeHostname],
    ...(config.tty ? ([['TERM', 'xterm']] as const) : []),
  ]);
  const own = config.envs.map(({ key, value }) => `${key}=${new TextDecoder().decode(value)}`);
  for (const variable of [...(image.config?.Env ?? []), ...own, ...edits.flatMap((edit) => edit.env ?? [])]) {
    const equals = variable.indexOf('=');
    env.set(variable.slice(0, equals), variable.slice(equals + 1));
  }
  // Last, where runc would add it.
  if (!env.has('HOME')) env.set('HOME', user.home);
  return [...env].map(([name, value]) => `${name}=${value}`);
}

/** The container's own mounts take the place of the usual ones, and come outermost first, so that none hides another. */
function allMounts(input: SpecInput, privileged: boolean): OciMount[] {
  const parts = ({ destination }: OciMount) => destination.split('/').filter(Boolean);
  const ofDevices = (input.edits ?? [])
    .flatMap(({ mounts }) => mounts ?? [])
    .map(({ hostPath, containerPath, type = 'bind', options = ['rbind'] }) => ({
      destination: containerPath,
      source: hostPath,
      type,
      options,
    }));
  const own = [...input.container.config.mounts.map(toMount), ...ofDevices];
  const taken = new Set(own.map((mount) => `/${parts(mount).join('/')}`));
  const isFree = ({ destination }: OciMount) =>
    !taken.has(destination) && !(taken.has('/dev') && destination.startsWith('/dev/'));
  const binds = [...podMounts(input).filter(isFree), ...own].sort((a, b) => parts(a).length - parts(b).length);
  return [...systemMounts(privileged).filter(isFree), ...binds].map((mount) =>
    withLockedFlags(mount, input.lockedFlags),
  );
}

function withLockedFlags(mount: OciMount, locked: LockedFlags | undefined): OciMount {
  const { type, source, options } = mount;
  const isSystem = type === 'proc' || type === 'sysfs';
  const flags = isSystem ? locked?.[type] : options.includes('ro') && locked?.ofSources.get(source);
  return flags ? { ...mount, options: [...options, ...flags] } : mount;
}

function systemMounts(privileged: boolean): OciMount[] {
  const access = privileged ? 'rw' : 'ro';
  return [
    { destination: '/proc', type: 'proc', source: 'proc', options: ['nosuid', 'noexec', 'nodev'] },
    {
      destination: '/dev',
      type: 'tmpfs',
      source: 'tmpfs',
      options: ['nosuid', 'strictatime', 'mode=755', 'size=65536k'],
    },
    {
      destination: '/dev/pts',
      type: 'devpts',
      source: 'devpts',
      options: ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620', 'gid=5'],
    },
    { destination: '/dev/mqueue', type: 'mqueue', source: 'mqueue', options: ['nosuid', 'noexec', 'nodev'] },
    { destination: '/sys', type: 'sysfs', source: 'sysfs', options: ['nosuid', 'noexec', 'nodev', access] },
    {
      destination: '/sys/fs/cgroup',
      type: 'cgroup',
      source: 'cgroup',
      options: ['nosuid', 'noexec', 'nodev', 'relatime', access],
    },
  ];
}

/** What the pod gives to each container. Its files in /etc are as writable as the root. */
function podMounts({ container, podFiles }: SpecInput): OciMount[] {
  const readonly = container.config.linux?.securityContext?.readonlyRootfs;
  return Object.entries(podFiles).map(([destination, source]) => ({
    destination,
    source,
    type: 'bind',
    options: ['rbind', 'rprivate', readonly && destination.startsWith('/etc/') ? 'ro' : 'rw'],
  }));
}

function toMount(mount: cri.Mount): OciMount {
  const propagation = {
    [mountPropagations.private]: 'rprivate',
    [mountPropagations.hostToContainer]: 'rslave',
    [mountPropagations.bidirectional]: 'rshared',
  };
  return {
    destination: mount.containerPath,
    source: mount.hostPath,
    type: 'bind',
    options: [
      'rbind',
      propagation[mount.propagation as 0 | 1 | 2],
      mount.readonly ? 'ro' : 'rw',
      ...(mount.recursiveReadOnly ? ['rro'] : []),
    ],
  };
}

function needsSharedRoot(config: cri.ContainerConfig): boolean {
  return config.mounts.some(({ propagation }) => propagation === mountPropagations.bidirectional);
}

/** Zero means not given, as everywhere in CRI. */
export function ociResources(
  resources: cri.LinuxContainerResources | undefined,
  { countsSwap, limitsHugePages, cgroupVersion, devices: available }: Partial<MachineLimits>,
  privileged = false,
  devices: readonly SpecDevice[] = [],
) {
  const given = (value: bigint | undefined) => (value ? Number(value) : undefined);
  return {
    devices: deviceRules(privileged ? available : devices),
    memory: {
      limit: given(resources?.memoryLimitInBytes),
      swap: countsSwap ? given(resources?.memorySwapLimitInBytes || resources?.memoryLimitInBytes) : undefined,
    },
    cpu: {
      shares: given(resources?.cpuShares),
      quota: given(resources?.cpuQuota),
      period: given(resources?.cpuPeriod),
      cpus: resources?.cpusetCpus || undefined,
      mems: resources?.cpusetMems || undefined,
    },
    hugepageLimits: limitsHugePages
      ? resources?.hugepageLimits.map(({ pageSize, limit }) => ({ pageSize, limit: Number(limit) }))
      : undefined,
    unified: cgroupVersion === 2 ? resources?.unified : undefined,
  };
}

/** `undefined` allows all devices. */
function deviceRules(allowed: readonly DeviceRule[] | undefined): object[] {
  if (allowed === undefined) return [{ allow: true, access: 'rwm' }];
  return [
    { allow: false, access: 'rwm' },
    ...allowed.map(({ type, major, minor, access }) => ({ allow: true, type, major, minor, access })),
  ];
}
