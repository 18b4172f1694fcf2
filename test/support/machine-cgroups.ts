import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const prefix = 'test-machine-';

interface Hierarchy {
  readonly mountPoint: string;
  readonly type: string;
  readonly options: string;
}

/** A cgroup in each of the host's hierarchies, as the root of a test machine's cgroup namespace. Clusters on one tree would remove each other's pods. */
export class MachineCgroups {
  private readonly name: string;
  private readonly hierarchies: Hierarchy[] = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .filter(([, path, type]) => path?.startsWith('/sys/fs/cgroup') && type?.startsWith('cgroup'))
    .map(([, mountPoint = '', type = '', options = '']) => ({ mountPoint, type, options }));

  constructor(id: string) {
    this.name = `${prefix}${process.pid}-${id}`;
  }

  create(): void {
    this.remove();
    for (const { mountPoint, type } of this.hierarchies) {
      mkdirSync(join(mountPoint, this.name));
      // A new cpuset of cgroup v1 has no CPUs and no memory.
      for (const file of type === 'cgroup' ? ['cpuset.cpus', 'cpuset.mems'] : [])
        if (existsSync(join(mountPoint, file)))
          writeFileSync(join(mountPoint, this.name, file), readFileSync(join(mountPoint, file)));
    }
  }

  /** A command that runs `command` in these cgroups. With cgroup v2 the kubelet may have moved the `first` process down, and the others must follow. */
  around(command: readonly string[], first?: number): string[] {
    const unified = first && /^0::(.*)/m.exec(readFileSync(`/proc/${first}/cgroup`, 'utf8'))?.[1];
    const below = (unified || '').split(this.name)[1] ?? '';
    const joins = this.hierarchies.map(
      ({ mountPoint, type }) =>
        `echo $$ > ${join(mountPoint, this.name, type === 'cgroup2' ? below : '')}/cgroup.procs`,
    );
    return ['sh', '-ec', [...joins, 'exec "$@"'].join('\n'), 'sh', ...command];
  }

  /** For the new namespaces: afterwards `/sys/fs/cgroup` shows only these cgroups. */
  get mountScript(): string {
    return this.hierarchies
      .map(
        ({ mountPoint, type, options }) =>
          `umount -l ${mountPoint}; mount -t ${type} -o ${options} ${type} ${mountPoint}`,
      )
      .join('\n');
  }

  /** Also those of test processes that were killed. One that still has a process is left to a later run. */
  remove(): void {
    const isAbandoned = (name: string) => name.startsWith(prefix) && !existsSync(`/proc/${name.split('-')[2]}`);
    for (const { mountPoint } of this.hierarchies)
      for (const name of readdirSync(mountPoint))
        if (name === this.name || isAbandoned(name)) removeTree(join(mountPoint, name));
  }
}

function removeTree(path: string): void {
  try {
    for (const entry of readdirSync(path, { withFileTypes: true }))
      if (entry.isDirectory()) removeTree(join(path, entry.name));
    rmdirSync(path);
  } catch (error) {
    if (!['EBUSY', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
