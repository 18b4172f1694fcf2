import { chmod, mkdir, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { CriError } from '@orrery/cri';
import { Mount } from '@orrery/proto/cri';
import type { Processes } from '@orrery/runtime';
import type { ImageConfig } from '../images/image-manifest.ts';
import { resolveInRoot } from '../images/scoped-path.driver.ts';
import { mustRun } from '../mounts/mounts.driver.ts';

export interface ImageVolumesOrder {
  readonly image: ImageConfig;
  /** Where the image's files are mounted. */
  readonly root: string;
  /** Where the volumes are stored. */
  readonly folder: string;
  /** The pod's mounts. As with containerd, one replaces a volume only at exactly its path. */
  readonly taken: readonly Mount[];
}

/** A writable folder for each `VOLUME` of an image, with the content, owner and mode that the image has there. Throws `CriError`. */
export async function createImageVolumes(processes: Processes, order: ImageVolumesOrder): Promise<Mount[]> {
  const { image, root, folder, taken } = order;
  const paths = new Set(Object.keys(image.config?.Volumes ?? {}).map((path) => resolve('/', path)));
  for (const path of ['/', ...taken.map(({ containerPath }) => containerPath)]) paths.delete(resolve('/', path));
  const mounts: Mount[] = [];
  for (const containerPath of paths) {
    if (await wouldHideData(containerPath, taken)) continue;
    const hostPath = join(folder, String(mounts.length));
    await mkdir(hostPath, { recursive: true });
    await chmod(hostPath, 0o755);
    const source = await resolveInRoot(root, containerPath, { followLast: true });
    const found = await stat(source).catch(() => undefined);
    if (found?.isDirectory() === false)
      throw new CriError('unknown', `the image's VOLUME ${containerPath} is not a directory`);
    if (found) await mustRun(processes, 'cp', ['-a', '--', `${source}/.`, hostPath]);
    mounts.push(Mount.fromPartial({ containerPath, hostPath, selinuxRelabel: true }));
  }
  return mounts;
}

/** Whether a mount above `path` has files there already, as a PVC has that was written without the volume. */
async function wouldHideData(path: string, mounts: readonly Mount[]): Promise<boolean> {
  for (const { containerPath, hostPath } of mounts) {
    const parent = resolve('/', containerPath);
    if (hostPath === '' || !path.startsWith(`${parent}/`)) continue;
    const names = await resolveInRoot(hostPath, path.slice(parent.length), { followLast: true })
      .then((found) => readdir(found))
      .catch(() => []);
    if (names.length > 0) return true;
  }
  return false;
}
