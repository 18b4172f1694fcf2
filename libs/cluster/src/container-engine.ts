/** What decides whether a Docker or Podman engine can run the driver's container. */
export interface EngineFacts {
  readonly product: 'Docker' | 'Podman';
  readonly version: string;
  readonly os: string;
  /** As images name it: `amd64`, `arm64`. */
  readonly architecture: string;
  readonly memoryBytes: number;
  readonly isRootless: boolean;
  /** A rootless engine has none unless systemd delegates them, on cgroup v2. */
  readonly hasCgroups: boolean;
  /** Two engines of one host may have the same ID, and Podman has none. */
  readonly identity: string;
}

/** The result of `docker info`, which Podman's API has too. */
interface DockerInfo {
  readonly ID?: string;
  readonly DockerRootDir?: string;
  readonly ServerVersion?: string;
  readonly OSType?: string;
  readonly Architecture?: string;
  readonly MemTotal?: number;
  readonly CgroupDriver?: string;
  readonly SecurityOptions?: readonly string[] | null;
  /** Only from Podman's API. Docker's client drops it. */
  readonly BuildahVersion?: string;
}

interface PodmanInfo {
  readonly host: {
    readonly os: string;
    readonly arch: string;
    readonly memTotal: number;
    readonly cgroupVersion: string;
    readonly security: { readonly rootless: boolean };
  };
  readonly store: { readonly graphRoot: string };
  readonly version: { readonly Version: string };
}

export type EngineInfo = DockerInfo | PodmanInfo;

const kernelArchitectures: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64', armv7l: 'arm' };

export function engineFactsOf(info: EngineInfo): EngineFacts {
  if ('host' in info) {
    const { os, arch: architecture, memTotal: memoryBytes, cgroupVersion, security } = info.host;
    return {
      ...{ product: 'Podman', version: info.version.Version, os, architecture, memoryBytes },
      ...{ isRootless: security.rootless, hasCgroups: !security.rootless || cgroupVersion === 'v2' },
      identity: `Podman in ${info.store.graphRoot}`,
    };
  }
  const { ServerVersion: version = '', OSType: os = 'unknown', Architecture = '', MemTotal: memoryBytes = 0 } = info;
  return {
    ...{ product: info.BuildahVersion ? 'Podman' : 'Docker', version, os, memoryBytes },
    architecture: kernelArchitectures[Architecture] ?? Architecture,
    isRootless: info.SecurityOptions?.includes('name=rootless') ?? false,
    hasCgroups: info.CgroupDriver !== 'none',
    identity: [info.ID, info.DockerRootDir].join(' in '),
  };
}

/** Why an engine without root cannot run real containers, with the cure; `undefined` if it can, or has root. */
export function rootlessObstacle({
  product,
  isRootless,
  hasCgroups,
}: Pick<EngineFacts, 'product' | 'isRootless' | 'hasCgroups'>): string | undefined {
  if (!isRootless || (product === 'Docker' && hasCgroups)) return undefined;
  const lack = hasCgroups ? 'grants no devices' : 'has no cgroups';
  const [engine, cure] =
    product === 'Podman'
      ? [product, 'use it as root (with sudo on Linux, and elsewhere after podman machine set --rootful)']
      : ['the Docker engine', 'choose an engine with root (docker context use default)'];
  return `${engine} runs without root and ${lack}, which nodes need for real containers; ${cure}, or on Linux use orrery up --containers runc without --driver docker, which needs no root`;
}
