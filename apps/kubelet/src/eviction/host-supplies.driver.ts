import { lstat, opendir, readFile, statfs } from 'node:fs/promises';
import { freemem, totalmem } from 'node:os';
import type { FolderUse } from '../node/machine.ts';
import type { Supplies, Supply } from './pod-consumption.ts';

/** What the machine has left. Memory is the kernel's estimate, which counts all cache that it can give back. */
export async function hostSupplies(nodeFolder: string, imageFolder = nodeFolder): Promise<Supplies> {
  const [node, images, pids] = await Promise.all([diskOf(nodeFolder), diskOf(imageFolder), pidSupply()]);
  return {
    'memory.available': { available: freemem(), capacity: totalmem() },
    'nodefs.available': node.bytes,
    'nodefs.inodesFree': node.inodes,
    'imagefs.available': images.bytes,
    'imagefs.inodesFree': images.inodes,
    'pid.available': pids,
  };
}

/** Blocks and inodes below a folder, on its own file system. Links are not followed, and files may vanish meanwhile. */
export async function folderUse(root: string): Promise<FolderUse> {
  const use = { bytes: 0, inodes: 0 };
  const linked = new Set<number>();
  const visit = async (path: string, device?: number): Promise<void> => {
    const found = await lstat(path).catch(() => undefined);
    if (!found || found.dev !== (device ?? found.dev) || linked.has(found.ino)) return;
    if (found.nlink > 1) linked.add(found.ino);
    use.bytes += found.blocks * 512;
    use.inodes++;
    if (!found.isDirectory()) return;
    for await (const { name } of await opendir(path).catch(() => [])) await visit(`${path}/${name}`, found.dev);
  };
  await visit(root);
  return use;
}

/** Some file systems have no number of inodes. */
async function diskOf(folder: string): Promise<{ bytes?: Supply; inodes?: Supply }> {
  const disk = await statfs(folder).catch(() => undefined);
  return {
    ...(disk?.blocks && { bytes: { available: disk.bavail * disk.bsize, capacity: disk.blocks * disk.bsize } }),
    ...(disk?.files && { inodes: { available: disk.ffree, capacity: disk.files } }),
  };
}

async function pidSupply(): Promise<Supply | undefined> {
  const names = ['sys/kernel/pid_max', 'sys/kernel/threads-max', 'loadavg'];
  const [pids, threads, load = ''] = await Promise.all(
    names.map((name) => readFile(`/proc/${name}`, 'utf8').catch(() => '')),
  );
  const capacity = Math.min(Number(pids), Number(threads));
  return capacity > 0 ? { capacity, available: capacity - Number(/\/(\d+)/.exec(load)?.[1] ?? 0) } : undefined;
}
