import { constants } from 'node:fs';
import { chmod, type FileHandle, mkdir, open, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { bindOptions, type Milliseconds, type Processes, readMountTable } from '@orrery/runtime';
import { handleOnly, pathOf, unlessMissing } from './machine-files.driver.ts';
import type { Mounter, MountOrder, VolumeUsage } from './mounter.ts';
import { VolumeError } from './volume-error.ts';

const patience: Milliseconds = 120_000;
const answerPatience: Milliseconds = 10_000;
/** Mounts may hide others, which only a further round reaches. */
const unmountRoundsMax = 5;
const groupFolderMode = 0o2770;

/** Mounts by the machine's programs. They also read what may hang: a stuck program can be killed, a stuck thread of ours cannot. */
export class HostMounter implements Mounter {
  constructor(private readonly processes: Processes) {}

  async mount({ source, target, type, options }: MountOrder, signal?: AbortSignal): Promise<void> {
    if ((await mountsBelow(target)).length > 0) return;
    await mkdir(target, { recursive: true });
    const all = options[0] === 'bind' ? await bindOptions(source, options.slice(1)) : options;
    const args = ['-t', type, ...(all.length > 0 ? ['-o', all.join(',')] : []), '--', source, target];
    await this.run('mount', args, AbortSignal.any([AbortSignal.timeout(patience), ...(signal ? [signal] : [])]));
  }

  async formatIfBlank(device: string, type: string): Promise<void> {
    if (!/^[a-z0-9]+$/.test(type)) throw new VolumeError(`"${type}" is no type of file system`);
    const { exitCode, stderr } = await this.processes.run('blkid', ['-p', '--', device]);
    if (exitCode === 2 && stderr === '') await this.run(`mkfs.${type}`, ['--', device]);
  }

  async awaitAnswer(path: string): Promise<void> {
    await this.run('stat', ['-f', '--', path], AbortSignal.timeout(answerPatience));
  }

  async pin(volume: string, path: string, target: string): Promise<void> {
    const root = await realpath(volume);
    let handle = await open(root, handleOnly);
    try {
      const { mode } = await handle.stat();
      for (const name of relative(root, path).split('/').filter(Boolean)) {
        const parent = handle;
        handle = await openOrMake(parent, name, mode & 0o7777);
        await parent.close();
        if ((await handle.stat()).isSymbolicLink()) throw new VolumeError(`${name} is a symbolic link`);
      }
      await this.unmountBelow(target);
      await rm(target, { recursive: true, force: true });
      await mkdir(dirname(target), { recursive: true });
      await ((await handle.stat()).isDirectory() ? mkdir(target) : writeFile(target, ''));
      // As a slave, so that ending this mount ends none of the node's.
      await this.run('mount', ['--no-canonicalize', '--bind', '--make-slave', pathOf(handle), target]);
    } finally {
      await handle.close();
    }
  }

  async giveToGroup(folder: string, group: number, policy: string | undefined, signal: AbortSignal): Promise<void> {
    const root = `${folder}/`;
    if (policy === 'OnRootMismatch') {
      const [owner, mode = ''] = (await this.run('stat', ['-c', '%g %a', root], signal)).split(' ');
      if (Number(owner) === group && (Number.parseInt(mode, 8) & groupFolderMode) === groupFolderMode) return;
    }
    // Files may go meanwhile where another pod has the volume, so only the folder itself must succeed. Its group changes last: an interrupted run is repeated.
    await this.processes.run('chmod', ['-R', 'ug+rw', root], { signal });
    await this.processes.run('find', [root, '-type', 'd', '-exec', 'chmod', 'ug+x,g+s', '{}', '+'], { signal });
    await this.processes.run('chgrp', ['-RhP', `+${group}`, root], { signal });
    signal.throwIfAborted();
    await this.run('chgrp', [`+${group}`, root], signal);
  }

  async groupOf(folder: string): Promise<number> {
    return Number(await this.run('stat', ['-c', '%g', `${folder}/`]));
  }

  async usage(path: string, of: 'folder' | 'fileSystem'): Promise<VolumeUsage> {
    const figures = await this.run('stat', ['-f', '-c', '%S %b %f %a %c %d', '--', path]);
    const [size = 0, blocks = 0, free = 0, available = 0, inodes = 0, inodesFree = 0] = figures.split(' ').map(Number);
    const count = async (unit: string) => Number.parseInt(await this.run('du', ['-sxD', unit, '--', path]), 10);
    return {
      availableBytes: available * size,
      capacityBytes: blocks * size,
      usedBytes: of === 'folder' ? await count('-B1') : (blocks - free) * size,
      inodesFree,
      inodes,
      inodesUsed: of === 'folder' ? await count('--inodes') : inodes - inodesFree,
    };
  }

  /** Resolves only when no mount is left at and below the path: removing it would otherwise empty a volume that is to last. */
  async unmountBelow(path: string): Promise<void> {
    let complaint = '';
    for (let round = 0; round < unmountRoundsMax; round++) {
      const mounts = await mountsBelow(path);
      if (mounts.length === 0) return;
      complaint = (await this.processes.run('umount', ['-l', '-c', '-i', ...mounts.reverse()])).stderr;
    }
    throw new VolumeError(`umount failed: ${complaint.trim()}`);
  }

  async detachLoopsBelow(folder: string): Promise<void> {
    const real = await unlessMissing(realpath(folder));
    if (real === undefined) return;
    for (const device of (await unlessMissing(readdir('/sys/block'))) ?? []) {
      const read = (fact: string) => readFile(`/sys/block/${device}/loop/${fact}`, 'utf8').catch(() => '');
      // One that clears itself may be gone, and another's, by the time that it is detached.
      const isLeft = (await read('backing_file')).startsWith(`${real}/`) && (await read('autoclear')).trim() === '0';
      if (isLeft) await this.run('losetup', ['-d', `/dev/${device}`]);
    }
  }

  private async run(command: string, args: readonly string[], signal = AbortSignal.timeout(patience)): Promise<string> {
    const { exitCode, stdout, stderr } = await this.processes.run(command, args, { signal });
    if (exitCode === 0) return stdout;
    const cause = signal.aborted ? 'it did not end in time' : `exit status ${exitCode}`;
    throw new VolumeError(`${command} failed: ${cause}\nOutput: ${stderr.trim()}`);
  }
}

async function openOrMake(parent: FileHandle, name: string, mode: number): Promise<FileHandle> {
  const path = `${pathOf(parent)}/${name}`;
  const existing = await unlessMissing(open(path, handleOnly));
  if (existing) return existing;
  await mkdir(path, { recursive: true });
  const made = await open(path, handleOnly | constants.O_DIRECTORY);
  try {
    await chmod(pathOf(made), mode);
    return made;
  } catch (error) {
    await made.close();
    throw error;
  }
}

/** The kernel lists real paths. The path itself is not looked at: it may be a mount that hangs. */
async function mountsBelow(path: string): Promise<string[]> {
  const parent = await unlessMissing(realpath(dirname(path)));
  if (parent === undefined) return [];
  const prefix = join(parent, basename(path), '/');
  const points = (await readMountTable()).map(({ point }) => point);
  return points.filter((point) => `${point}/`.startsWith(prefix));
}
