import { access, constants } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { NodeMount } from '@orrery/service';
import { isMissing } from './machine-files.driver.ts';

/** Where the longest of the node's mounts that contains `hostPath` has it. */
export function inNodeMount(
  hostPath: string,
  mounts: readonly NodeMount[],
): { path: string; readOnly: boolean } | undefined {
  const path = resolve('/', hostPath);
  const [mount] = mounts
    .filter(({ nodePath }) => `${path}/`.startsWith(join(nodePath, '/')))
    .sort((a, b) => b.nodePath.length - a.nodePath.length);
  return mount && { path: join(mount.hostPath, path.slice(mount.nodePath.length)), readOnly: mount.readOnly };
}

/** Whether the path is missing, and this user may not create it. */
export async function cannotBeCreated(hostPath: string): Promise<boolean> {
  const errorOf = (path: string, mode: number) => access(path, mode).catch((error: unknown) => error);
  if (!isMissing(await errorOf(hostPath, constants.F_OK))) return false;
  for (let parent = dirname(hostPath); ; parent = dirname(parent)) {
    const error = await errorOf(parent, constants.W_OK);
    if (!isMissing(error)) return error !== undefined;
  }
}
