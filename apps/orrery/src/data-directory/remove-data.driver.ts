import { lstatSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { readMountTable, removeTreeSync } from '@orrery/runtime';
import { entriesOf } from '../host/entries-of.driver.ts';
import { runInUserNamespace } from '../host/rootless/user-namespace.driver.ts';
import { rootlessFacts } from '../host/rootless-facts.driver.ts';
import { quoted } from '../terminal/quoted.ts';

/** Deleting a directory would empty what is mounted in it. Nothing was deleted. */
export class MountedError extends Error {
  override readonly name = 'MountedError';
  constructor(folder: string, points: readonly string[]) {
    super(
      `nothing is deleted in ${folder}, because that would empty what is mounted there; run this as root, and repeat the command:\n` +
        `  umount ${points.toReversed().map(quoted).join(' ')}`,
    );
  }
}

/** In the order of the mount table, which is asked because a bind mount may have its directory's device: `rm --one-file-system` goes through those. */
export async function mountsBelow(folder: string): Promise<string[]> {
  const prefix = join(await resolved(folder), '/');
  return (await mountPoints()).filter((point) => point.startsWith(prefix));
}

/** Of the whole directory, or of some of its entries. Throws `MountedError`. */
export async function checkUnmounted(folder: string, names?: readonly string[]): Promise<void> {
  const top = await resolved(folder);
  const isInEntry = (point: string, name: string) => `${point}/`.startsWith(join(top, name, '/'));
  const points = (await mountsBelow(folder)).filter((point) => names?.some((name) => isInEntry(point, name)) ?? true);
  if (points.length > 0) throw new MountedError(folder, points);
}

/** Removes a data directory, or empties one that is a mount point. Throws `MountedError`. */
export async function removeDataFolder(root: string): Promise<void> {
  await checkUnmounted(root);
  const isLink = lstatSync(root, { throwIfNoEntry: false })?.isSymbolicLink();
  if (isLink || !(await mountPoints()).includes(await resolved(root))) return removeOfAnyOwner(root);
  for (const name of entriesOf(root)) if (name !== 'lost+found') await removeOfAnyOwner(join(root, name));
}

/** In the order of `names`. Throws `MountedError`. */
export async function removeEntries(folder: string, names: readonly string[]): Promise<void> {
  await checkUnmounted(folder, names);
  for (const name of names) await removeOfAnyOwner(join(folder, name));
}

/** The `orrery down` of an owner's death may remove the directory at any moment. */
const resolved = (path: string): Promise<string> =>
  realpath(path).catch((error) => (error.code === 'ENOENT' ? path : Promise.reject(error)));

async function mountPoints(): Promise<string[]> {
  return (await readMountTable()).map(({ point }) => point);
}

/** Rootless containers leave files of the user's subordinate IDs. */
async function removeOfAnyOwner(path: string): Promise<void> {
  try {
    removeTreeSync(path);
  } catch (error) {
    if (process.getuid?.() === 0 || rootlessFacts().uids.length === 0) throw error;
    await runInUserNamespace(['rm', '-rf', '--one-file-system', '--', path]);
  }
}
