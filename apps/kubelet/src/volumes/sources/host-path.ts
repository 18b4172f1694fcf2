import { dirname } from 'node:path';
import { pathOnNode } from '../../plugins/standard-folder.ts';
import type { PathKind, VolumeDriver } from '../volume-driver.ts';
import { VolumeError } from '../volume-error.ts';
import { sourcesOf, type VolumePlugin, type VolumeTools } from '../volume-plugin.ts';

const wanted: Record<string, { kind: PathKind; text: string }> = {
  Directory: { kind: 'folder', text: 'a directory' },
  File: { kind: 'file', text: 'a file' },
  Socket: { kind: 'socket', text: 'a socket file' },
  CharDevice: { kind: 'characterDevice', text: 'a character device' },
  BlockDevice: { kind: 'blockDevice', text: 'a block device' },
};

/** A path of the node, as it is: it keeps its owners, and stays when the pod goes. */
export function hostPathPlugin({ driver, folders, logFolder }: VolumeTools): VolumePlugin {
  return {
    name: 'kubernetes.io/host-path',
    matches: (order) => sourcesOf(order).hostPath !== undefined,
    async setUp(order) {
      const { path: named = '', type = '' } = sourcesOf(order).hostPath ?? {};
      const mounted = driver.mounted?.(named);
      const logs = driver.links && !mounted ? await logFolder.volumeOf(named, driver) : undefined;
      const mapped = pathOnNode(named, folders.root);
      const own = mounted || logs ? undefined : await driver.locateOwn?.(mapped);
      const path = (mounted ?? logs ?? own)?.path ?? (await driver.locate?.(mapped)) ?? mapped;
      // Plugins count on these, which a node without pods and plugins has not made yet.
      if (path === folders.pods() || path === `${folders.root}/plugins`) await driver.makeFolder(path);
      if (type !== '') await checkType(driver, path, type);
      const below = await driver.ownEntryOf?.(path);
      return {
        ...(below && { below }),
        ...logs,
        kind: 'folder',
        path,
        readOnly: Boolean((mounted ?? own)?.readOnly || order.claimed?.readOnly),
      };
    },
  };
}

/** Makes what the type says may be made. */
async function checkType(driver: VolumeDriver, path: string, type: string): Promise<void> {
  const kind = await driver.kindOf(path);
  if (kind === 'missing' && type === 'DirectoryOrCreate') return driver.makeFolder(path, { mode: 0o755 });
  if (kind === 'missing' && type === 'FileOrCreate') {
    if ((await driver.kindOf(dirname(path))) === 'missing')
      throw new VolumeError(`open ${path}: no such file or directory`);
    return driver.writeFile(path, new Uint8Array(0), 0o644);
  }
  const expected = wanted[type.replace('OrCreate', '')];
  // A simulated machine has a folder at each path, which stands for whatever the pod expects.
  if (kind === expected?.kind || (kind === 'folder' && driver.mounter === undefined)) return;
  throw new VolumeError(`hostPath type check failed: ${path} is not ${expected?.text ?? type}`);
}
