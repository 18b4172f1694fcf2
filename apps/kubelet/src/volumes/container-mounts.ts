import { posix } from 'node:path';
import type { Container, Pod } from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import { hostMount, imageSpec } from '../cri/cri-values.ts';
import { ContainerConfigError } from '../environment/container-config-error.ts';
import { expandVariables } from '../environment/expand-variables.ts';
import type { PodFolders } from './pod-folders.ts';
import type { VolumeDriver } from './volume-driver.ts';
import type { ReadyFolder, ReadyVolumes } from './volume-plugin.ts';

export interface MountsInput {
  readonly pod: Pod;
  readonly container: Container;
  readonly volumes: ReadyVolumes;
  readonly environment: ReadonlyMap<string, string>;
  /** The pod's `/etc/hosts` on the node. */
  readonly hostsFile: string | undefined;
  /** The file that collects the termination message, on the node. */
  readonly terminationMessageFile: string;
  readonly driver: VolumeDriver;
  readonly folders: PodFolders;
  /** Whether the pod's runtime handler can make the mounts below a mount read-only. */
  readonly hasRecursiveReadOnly: boolean;
}

/** All mounts of one container. Throws `ContainerConfigError`. */
export async function containerMounts(input: MountsInput): Promise<cri.Mount[]> {
  const mounts: cri.Mount[] = [];
  const nested: cri.Mount[] = [];
  for (const [index, volumeMount] of (input.container.volumeMounts ?? []).entries()) {
    const own = await mountOfVolume(input, volumeMount, index);
    mounts.push(own);
    const volume = input.volumes.get(volumeMount.name);
    if (volume?.kind !== 'folder' || !volume.below) continue;
    if (posix.normalize(subPathOf(volumeMount, input.environment)).replace(/\/$/, '') !== '.') continue;
    const containerPath = posix.join(own.containerPath, volume.below.name);
    nested.push({ ...own, hostPath: volume.below.path, containerPath });
  }
  const mounted = (path: string) => mounts.some(({ containerPath }) => posix.resolve(containerPath) === path);
  mounts.push(...nested.filter(({ containerPath }) => !mounted(containerPath)));
  if (input.hostsFile && !mounted('/etc/hosts')) mounts.push(hostMount(input.hostsFile, '/etc/hosts', false));
  const messagePath = input.container.terminationMessagePath ?? '/dev/termination-log';
  if (messagePath !== '' && !mounted(messagePath))
    mounts.push(hostMount(input.terminationMessageFile, messagePath, false));
  return mounts;
}

/** The block volumes of one container. Throws `ContainerConfigError`. */
export function containerDevices(container: Container, volumes: ReadyVolumes): cri.Device[] {
  return (container.volumeDevices ?? []).map(({ name, devicePath }) => {
    const volume = volumes.get(name);
    if (!devicePath.startsWith('/'))
      throw new ContainerConfigError(`error DevicePath \`${devicePath}\` must be an absolute path`);
    if (volume?.kind !== 'device')
      throw new ContainerConfigError(`cannot find volume "${name}" to pass into container "${container.name}"`);
    return { hostPath: volume.path, containerPath: devicePath, permissions: volume.readOnly ? 'r' : 'mrw' };
  });
}

type VolumeMount = NonNullable<Container['volumeMounts']>[number];

async function mountOfVolume(input: MountsInput, volumeMount: VolumeMount, index: number): Promise<cri.Mount> {
  const { name, mountPath, readOnly = false, mountPropagation, recursiveReadOnly = 'Disabled' } = volumeMount;
  const volume = input.volumes.get(name);
  if (volume === undefined || volume.kind === 'device') {
    throw new ContainerConfigError(`cannot find volume "${name}" to mount into container "${input.container.name}"`);
  }
  const subPath = subPathOf(volumeMount, input.environment);
  const containerPath = mountPath.startsWith('/') ? mountPath : `/${mountPath}`;
  if (volume.kind === 'image') {
    const image = { ...imageSpec(volume.imageRef ?? volume.reference), userSpecifiedImage: volume.reference };
    return { ...hostMount('', containerPath, true), image, imageSubPath: subPath };
  }
  if (recursiveReadOnly === 'Enabled' && !input.hasRecursiveReadOnly) {
    throw new ContainerConfigError(
      `failed to resolve recursive read-only mode: volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`,
    );
  }
  const [folder, part] = folderWith(volume, subPath);
  const hostPath = part === '' ? folder.path : await partOfVolume(input, volumeMount, index, folder, part);
  return {
    ...hostMount(hostPath, containerPath, readOnly || volume.readOnly, mountPropagation),
    recursiveReadOnly: recursiveReadOnly !== 'Disabled' && input.hasRecursiveReadOnly,
    selinuxRelabel: volume.isOfPod === true,
  };
}

/** The folder that really holds `subPath`, and the path in it. */
function folderWith(volume: ReadyFolder, subPath: string): [ReadyFolder, string] {
  const [first, ...rest] = posix.normalize(subPath).split('/');
  const { below } = volume;
  return below && below.name === first ? [{ ...volume, path: below.path }, rest.join('/')] : [volume, subPath];
}

function subPathOf({ subPath = '', subPathExpr }: VolumeMount, environment: ReadonlyMap<string, string>): string {
  const missing = new Set<string>();
  const lookUp = (name: string) => {
    if (!environment.get(name)) missing.add(name);
    return environment.get(name);
  };
  const path = subPathExpr ? expandVariables(subPathExpr, lookUp) : subPath;
  if (missing.size > 0) throw new ContainerConfigError(`missing value for ${[...missing].sort().join(', ')}`);
  if (path.startsWith('/')) throw new ContainerConfigError(`error SubPath \`${path}\` must not be an absolute path`);
  if (path.split('/').includes('..'))
    throw new ContainerConfigError(`unable to provision SubPath \`${path}\`: must not contain '..'`);
  return path;
}

/** The message leaves out the cause, which would tell a pod's author what exists on the node. */
async function partOfVolume(
  { driver, folders, pod, container }: MountsInput,
  { name, mountPropagation }: VolumeMount,
  index: number,
  volume: ReadyFolder,
  subPath: string,
): Promise<string> {
  try {
    if (!volume.isOfPod) await driver.mounter?.awaitAnswer(volume.path);
    const path = await driver.resolveInside(volume.path, subPath);
    if (path === undefined) throw new Error(`${subPath} leads out of the volume`);
    // A pinned path passes no mounts back; a container that may do so is privileged anyway.
    if (driver.mounter === undefined || mountPropagation === 'Bidirectional') {
      if ((await driver.kindOf(path)) === 'missing')
        await (driver.makeFolderInVolume?.(path, volume.path) ?? driver.makeFolder(path));
      return path;
    }
    const pinned = folders.subPath(pod.metadata.uid, name, container.name, index);
    await driver.mounter.pin(volume.path, path, pinned);
    return pinned;
  } catch (cause) {
    throw new ContainerConfigError(
      `failed to prepare subPath for volumeMount "${name}" of container "${container.name}"`,
      { cause },
    );
  }
}
