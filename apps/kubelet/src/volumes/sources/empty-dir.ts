import { type Pod, podSpecLimits } from '@orrery/api/objects';
import { plannedContainersOf } from '../../pod-lifecycle/pod-shape.ts';
import { bytesOf } from '../../resources/resource-amount.ts';
import { VolumeError } from '../volume-error.ts';
import type { VolumeOrder, VolumePlugin, VolumeTools } from '../volume-plugin.ts';

/** A folder that lives as long as its pod: on disk, in memory or in huge pages. A volume without a source is one. */
export function emptyDirPlugin({ driver, folders }: VolumeTools): VolumePlugin {
  return {
    name: 'kubernetes.io/empty-dir',
    matches: ({ volume }) => volume.emptyDir !== undefined || Object.keys(volume).length === 1,
    async setUp(order) {
      const { pod, volume } = order;
      const medium = volume.emptyDir?.medium ?? '';
      const path = folders.volume(pod.metadata.uid, 'empty-dir', volume.name);
      if (/^HugePages(-|$)/.test(medium)) {
        const options = [`pagesize=${pageBytes(pod, medium)}`];
        await driver.mounter?.mount({ source: 'nodev', target: path, type: 'hugetlbfs', options });
      } else if (medium !== '' && medium !== 'Memory') throw new VolumeError(`unknown storage medium "${medium}"`);
      const place = medium === 'Memory' ? { mode: 0o1777, memory: { sizeBytes: memoryBytes(order) } } : { mode: 0o777 };
      const mode = volume.emptyDir?.mode ?? place.mode;
      await driver.makeFolder(path, { ...place, mode, group: pod.spec.securityContext?.fsGroup });
      const saved = folders.savedMemory(pod.metadata.uid, volume.name);
      if (medium === 'Memory' && driver.copyFolder && (await driver.kindOf(saved)) === 'folder')
        await driver.copyFolder(saved, path);
      return { kind: 'folder', path, readOnly: false, isOfPod: true };
    },
    usage: ({ volume }, path) => driver.mounter?.usage(path, volume.emptyDir?.medium ? 'fileSystem' : 'folder'),
  };
}

/** The least of what volume, pod and node allow; 0 where none has a limit. */
export function memoryBytes({ pod, volume, allocatable }: VolumeOrder): number {
  const isLimited =
    pod.spec.resources?.limits?.memory ?? plannedContainersOf(pod).every(({ resources }) => resources?.limits?.memory);
  const ofPod = isLimited ? podSpecLimits(pod).get('memory')?.toString() : undefined;
  const limits = [volume.emptyDir?.sizeLimit, ofPod, allocatable.memory]
    .map((limit) => bytesOf(limit ?? '0'))
    .filter((bytes) => bytes > 0);
  return limits.length > 0 ? Math.min(...limits) : 0;
}

function pageBytes(pod: Pod, medium: string): number {
  const sizeOf = (name: string) => bytesOf(name.slice('hugepages-'.length));
  const requested = [pod.spec, ...plannedContainersOf(pod)].flatMap(({ resources }) =>
    Object.keys(resources?.requests ?? {}),
  );
  const sizes = new Set(requested.filter((name) => name.startsWith('hugepages-')).map(sizeOf));
  const [size, other] = [...sizes].filter((one) => medium === 'HugePages' || one === sizeOf(medium));
  if (other !== undefined)
    throw new VolumeError(`medium: ${medium} can't be used if container requests multiple huge page sizes`);
  if (size !== undefined) return size;
  throw new VolumeError(
    `medium ${medium}: hugePages storage requested, but there is no resource request for huge pages`,
  );
}
