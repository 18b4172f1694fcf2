import { createHash, randomUUID } from 'node:crypto';
import { lstat, mkdir, readdir, realpath, rename, rm, symlink } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { CriError } from '@orrery/cri';
import type { StreamingProcesses } from '@orrery/runtime';
import { ignoring } from '@orrery/runtime';
import { exists } from '../files/exists.driver.ts';

/**
 * The unpacked layers that the nodes of a host share. A node uses one by a symbolic link of the same name in its own folder of layers, and `users/`
 * has a link to each such folder. All links are relative, so a data directory can be moved and copied. The nodes may be separate processes: a layer is
 * created, linked and deleted only under its lock, which the kernel releases when its holder is killed.
 */
export class SharedLayers {
  /** From the node's folder to the shared one. */
  private way = '';

  /** `own`: the node's folder of layers. */
  constructor(
    private readonly folder: string,
    private readonly own: string,
    private readonly processes: StreamingProcesses,
  ) {}

  async start(): Promise<void> {
    for (const name of ['users', 'locks']) await mkdir(join(this.folder, name), { recursive: true });
    const [shared, own] = await Promise.all([realpath(this.folder), realpath(this.own)]);
    this.way = relative(own, shared);
    const back = relative(join(shared, 'users'), own);
    const name = createHash('sha256').update(back).digest('hex').slice(0, 16);
    await symlink(back, join(shared, 'users', name)).catch(ignoring('EEXIST'));
  }

  /** Gives the node the layer if another node has unpacked it. */
  async adopt(chain: string): Promise<boolean> {
    return (await exists(join(this.folder, chain))) && this.locked(chain, () => this.link(chain));
  }

  /** Gives the node the layer. Unless it exists by then, `unpack` creates it at the path that it gets. Other nodes wait for that. */
  provide(chain: string, unpack: (path: string) => Promise<void>): Promise<void> {
    return this.locked(chain, async () => {
      if ((await this.link(chain)) || (await exists(join(this.own, chain)))) return;
      await unpack(join(this.folder, chain));
      await this.link(chain);
    });
  }

  /** Deletes the layers that no node links to. `kept` are known to be in use. */
  async sweep(kept: ReadonlySet<string>): Promise<void> {
    for (const name of await readdir(this.folder)) {
      const isLayer = /^[a-f0-9]{24}$/.test(name);
      if (isLayer && !kept.has(name) && !(await this.isUsed(name))) await this.locked(name, () => this.discard(name));
    }
    for (const name of await readdir(this.folder))
      if (name.startsWith('old-')) await rm(join(this.folder, name), { recursive: true, force: true });
  }

  /** Under its own name, a layer that a crash left half removed would pass for whole. */
  private async discard(chain: string): Promise<void> {
    const path = join(this.folder, chain);
    if ((await exists(path)) && !(await this.isUsed(chain)))
      await rename(path, join(this.folder, `old-${randomUUID()}`));
  }

  private async isUsed(chain: string): Promise<boolean> {
    for (const user of await readdir(join(this.folder, 'users'))) {
      const entry = await lstat(join(this.folder, 'users', user, chain)).catch(ignoring('ENOENT'));
      if (entry?.isSymbolicLink()) return true;
    }
    return false;
  }

  private async link(chain: string): Promise<boolean> {
    if (!(await exists(join(this.folder, chain)))) return false;
    await symlink(join(this.way, chain), join(this.own, chain)).catch(ignoring('EEXIST'));
    return true;
  }

  /** Node has no flock(2). A lock file cannot be deleted safely, so the layers share 256 of them. */
  private async locked<T>(chain: string, work: () => Promise<T>): Promise<T> {
    const file = join(this.folder, 'locks', chain.slice(0, 2));
    const holder = await this.processes.stream('flock', [file, 'sh', '-c', 'echo; read -r _']);
    const errors = text(holder.stderr);
    // Its exit reports the failure.
    holder.stdin.on('error', () => undefined);
    try {
      const isHeld = await new Promise((resolve) =>
        holder.stdout.on('data', resolve).on('close', () => resolve(false)),
      );
      if (!isHeld) throw new CriError('unknown', `failed to lock ${file}: ${(await errors).trim()}`);
      return await work();
    } finally {
      holder.stdin.end();
      await Promise.all([holder.exited, errors]);
    }
  }
}
