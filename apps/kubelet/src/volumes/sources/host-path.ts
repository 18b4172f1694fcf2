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
      if (type !== '') await checkType(driver, path, type, own && named);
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

/** For an error about a path that a node with its own hostPaths lacks. */
export async function hostAdvice(driver: VolumeDriver, named: string | undefined): Promise<string> {
  if (named === undefined || (await driver.kindOf(named)) === 'missing') return '';
  return `; the node has its own files, so start the cluster with --node-mount ${named}:${named} or --host-paths host`;
}

/** Makes what the type says may be made. `ownPath` is its name where the node has its own hostPaths. */
async function checkType(driver: VolumeDriver, path: string, type: string, ownPath?: string): Promise<void> {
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
  const advice = kind === 'missing' ? await hostAdvice(driver, ownPath) : '';
  throw new VolumeError(`hostPath type check failed: ${ownPath ?? path} is not ${expected?.text ?? type}${advice}`);
}
