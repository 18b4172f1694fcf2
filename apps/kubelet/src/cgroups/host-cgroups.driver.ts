import { mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoring } from '@orrery/runtime';
import { type CgroupLimits, type CgroupTree, cgroupFiles } from './cgroup-files.ts';

/** Where the processes of a container's root cgroup are moved, under the name that Docker-in-Docker uses. */
const leafName = 'init';
/** Processes may fork while they are moved. */
const movesMax = 20;

/** The machine's cgroups. Limits for a controller that the kernel lacks are left out. */
export class HostCgroups implements CgroupTree {
  private constructor(
    private readonly mount: string,
    readonly version: 1 | 2,
    /** In version 1 each is a folder with a hierarchy of its own. */
    private readonly controllers: readonly string[],
    /** Whether the root is a container's. Only the machine's own root has no `cgroup.type`. */
    private readonly isNested = false,
  ) {}

  static async open(mount = '/sys/fs/cgroup'): Promise<HostCgroups> {
    const names = await readdir(mount).catch((): string[] => []);
    if (!names.includes('cgroup.controllers')) return new HostCgroups(mount, 1, names);
    const controllers = (await readFile(join(mount, 'cgroup.controllers'), 'utf8')).trim().split(' ');
    return new HostCgroups(mount, 2, controllers, names.includes('cgroup.type'));
  }

  async set(path: string, limits: CgroupLimits): Promise<void> {
    if (this.isNested) await this.emptyRoot();
    const byController = Map.groupBy(cgroupFiles(this.version, limits), ([name]) => name.slice(0, name.indexOf('.')));
    const present = [...byController].filter(([controller]) => this.controllers.includes(controller));
    await Promise.all(
      present.map(async ([controller, files]) => {
        const folder = this.folderOf(controller, path);
        await mkdir(folder, { recursive: true });
        if (this.version === 2) await this.handDown(controller, path);
        for (const [name, text] of files) await writeFile(join(folder, name), text);
      }),
    );
  }

  async remove(path: string): Promise<void> {
    const folders = new Set(this.controllers.map((controller) => this.folderOf(controller, path)));
    await Promise.all([...folders].map((folder) => rmdir(folder).catch(ignoring('ENOENT'))));
  }

  private folderOf(controller: string, path: string): string {
    return join(this.mount, this.version === 1 ? controller : '', path);
  }

  /** Only the machine's root cgroup may both hold processes and enable controllers for its children. */
  private async emptyRoot(): Promise<void> {
    for (let move = 0; move < movesMax; move++) {
      // Processes outside of this PID namespace are listed as 0, and cannot be moved from here.
      const pids = (await readFile(join(this.mount, 'cgroup.procs'), 'utf8'))
        .split('\n')
        .filter((pid) => Number(pid) > 0);
      if (pids.length === 0) return;
      await mkdir(join(this.mount, leafName), { recursive: true });
      for (const pid of pids) await writeFile(join(this.mount, leafName, 'cgroup.procs'), pid).catch(ignoring('ESRCH'));
    }
  }

  /** A cgroup of version 2 has a controller only where all above it pass it on. */
  private async handDown(controller: string, path: string): Promise<void> {
    let folder = this.mount;
    for (const name of path.split('/').filter(Boolean)) {
      await writeFile(join(folder, 'cgroup.subtree_control'), `+${controller}`);
      folder = join(folder, name);
    }
  }
}
