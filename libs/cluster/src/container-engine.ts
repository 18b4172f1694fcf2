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

export const rootlessPodman =
  "Podman runs without root, and then grants no container the devices that a cluster's nodes need; use it as root (sudo on Linux, podman machine set --rootful elsewhere), or on Linux use orrery up --containers runc, which needs neither root nor an engine";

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

/** Why an engine without root cannot run the container, with the cure; `undefined` if it can, or has root. */
export function rootlessObstacle({ product, isRootless, hasCgroups }: EngineFacts): string | undefined {
  if (!isRootless) return undefined;
  if (product === 'Podman') return rootlessPodman;
  if (hasCgroups) return undefined;
  return "the Docker engine runs without root and has no cgroups, which a cluster's nodes need; choose an engine with root (docker context use default), or use orrery up --containers runc, which needs neither root nor an engine";
}
