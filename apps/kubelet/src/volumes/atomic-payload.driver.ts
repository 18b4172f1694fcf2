import { chmod, mkdir, mkdtemp, readdir, readFile, readlink, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { staysBelow } from '@orrery/runtime';
import { changeOwner, isRoot, unlessMissing } from './machine-files.driver.ts';
import type { PayloadFile } from './volume-driver.ts';
import { VolumeError } from './volume-error.ts';

const current = '..data';

/**
 * Upstream's layout, which programs watch: files in a dated folder, `..data` links to it and is swapped by rename, visible names link through `..data`.
 * Unchanged files stay where they are: a container may have mounted them by a `subPath`. Throws `VolumeError` for a path that leaves `folder`.
 */
export async function writeAtomically(folder: string, files: readonly PayloadFile[], group?: number): Promise<void> {
  const escaping = files.find(({ path }) => !staysBelow(path));
  if (escaping) throw new VolumeError(`invalid path: must name a file, and must not contain '..': ${escaping.path}`);
  await mkdir(folder, { recursive: true });
  const before = await readdir(folder, { withFileTypes: true });
  const present = new Set(before.map(({ name }) => name));
  const isUnchanged = present.has(current) && (await holds(join(folder, current), files));
  const generation = isUnchanged ? await readlink(join(folder, current)) : await swapIn(folder, files, group);
  const names = new Set(files.map(({ path }) => join(path).split('/')[0] ?? path));
  for (const name of names) if (!present.has(name)) await symlink(join(current, name), join(folder, name));
  for (const entry of before) {
    const { name } = entry;
    // What is no link is the place of another volume that is mounted inside this one.
    const isOld = name.startsWith('..')
      ? name !== current && name !== generation
      : entry.isSymbolicLink() && !names.has(name);
    if (isOld) await rm(join(folder, name), { recursive: true, force: true });
  }
}

async function holds(folder: string, files: readonly PayloadFile[]): Promise<boolean> {
  const entries = await unlessMissing(readdir(folder, { recursive: true, withFileTypes: true }));
  if (entries?.filter((entry) => entry.isFile()).length !== files.length) return false;
  for (const { path, data } of files)
    if (!(await unlessMissing(readFile(join(folder, path))))?.equals(data)) return false;
  return true;
}

/** Answers the name of the new folder. */
async function swapIn(folder: string, files: readonly PayloadFile[], group: number | undefined): Promise<string> {
  const date = new Date().toISOString().slice(0, 19).replace(/\D/g, '_');
  const generation = await mkdtemp(join(folder, `..${date}.`));
  try {
    await chmod(generation, group === undefined ? 0o755 : 0o2755);
    for (const file of files) await write(join(generation, file.path), file, group);
    await rm(join(folder, '..data_tmp'), { force: true });
    await symlink(basename(generation), join(folder, '..data_tmp'));
  } catch (error) {
    // On a full disk each attempt would leave one more.
    await rm(generation, { recursive: true, force: true });
    throw error;
  }
  await rename(join(folder, '..data_tmp'), join(folder, current));
  return basename(generation);
}

async function write(path: string, file: PayloadFile, group: number | undefined): Promise<void> {
  if (file.path.includes('/')) await mkdir(dirname(path), { recursive: true });
  await writeFile(path, file.data);
  await chmod(path, group === undefined ? file.mode : file.mode | 0o440);
  const isOwned = group !== undefined || file.owner !== undefined;
  if (isOwned && isRoot()) await changeOwner(path, file.owner ?? 0, group ?? 0);
}
