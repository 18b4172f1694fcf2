import { mkdir, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CriError, namespaceModes } from '@orrery/cri';
import type { StreamingProcesses } from '@orrery/runtime';
import type { SandboxRecord } from '../cri-service/records.ts';
import { resolvConf } from '../cri-service/resolv-conf.ts';
import { mountTmpfs, mustRun, unmount } from '../mounts/mounts.driver.ts';
import { type IdRanges, idRangesOf } from '../security/user-namespace.ts';

/** What statfs says of a bound namespace file. */
const namespaceFileSystem = 0x6e736673;
/** What a pod's own network begins with. As with containerd, every user may listen on low ports and ping, where the machine lets us say so. */
const nameAndLoopback = `[ -z "$1" ] || busybox hostname -- "$1"
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
echo 0 2147483647 >/proc/sys/net/ipv4/ping_group_range || echo 0 65535 >/proc/sys/net/ipv4/ping_group_range
busybox ip link set lo up`;
const shmBytes = 64 * 1024 * 1024;

/** A pod's namespaces and shared files. The namespaces are bound to files and need no process to hold them. */
export class SandboxNamespaces {
  constructor(
    private readonly folder: string,
    private readonly processes: StreamingProcesses,
  ) {}

  folderOf(id: string): string {
    return join(this.folder, id);
  }

  async create(sandbox: SandboxRecord, nodeHostname: string): Promise<void> {
    const folder = this.folderOf(sandbox.id);
    await mkdir(join(folder, 'shm'), { recursive: true });
    const { hostname, dnsConfig } = sandbox.config;
    await writeFile(join(folder, 'hostname'), `${hostname || nodeHostname}\n`);
    await writeFile(join(folder, 'hosts'), `127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost\n`);
    await writeFile(join(folder, 'resolv.conf'), resolvConf(dnsConfig));
    await mountTmpfs(this.processes, join(folder, 'shm'), shmBytes);
    const files = Object.entries(this.pathsOf(sandbox)).map(([type, path]) => ({
      type: type === 'network' ? 'net' : type,
      path,
    }));
    for (const { path } of files) await writeFile(path, '');
    if (files.length === 0) return;
    const args = files.filter(({ type }) => type !== 'user').map(({ type, path }) => `--${type}=${path}`);
    const inside = this.onHostNetwork(sandbox) ? 'true' : nameAndLoopback;
    const command = ['busybox', 'sh', '-c', inside, 'sh', hostname];
    const ranges = idRangesOf(sandbox.config);
    if (ranges) await this.createMapped(files, ranges);
    await mustRun(this.processes, ranges ? 'nsenter' : 'unshare', [...args, ...command]);
  }

  /** Ids are mapped and namespaces bound from outside, through a process that waits inside. */
  private async createMapped(
    files: readonly { type: string; path: string }[],
    { uids, gids }: IdRanges,
  ): Promise<void> {
    const child = await this.processes.stream('unshare', [
      ...files.map(({ type }) => `--${type}`),
      'sh',
      '-c',
      'echo; read end',
    ]);
    const problem = text(child.stderr);
    try {
      const { done } = await child.stdout[Symbol.asyncIterator]().next();
      if (done) throw new CriError('unknown', `failed to create user namespace: ${(await problem).trim()}`);
      await writeFile(`/proc/${child.pid}/uid_map`, `0 ${uids.hostId} ${uids.length}`);
      await writeFile(`/proc/${child.pid}/gid_map`, `0 ${gids.hostId} ${gids.length}`);
      for (const { type, path } of files)
        await mustRun(this.processes, 'mount', ['--bind', `/proc/${child.pid}/ns/${type}`, path]);
    } finally {
      child.stdin.destroy();
      child.stdout.destroy();
      await Promise.all([child.exited, problem]);
    }
  }

  /** Namespace files by OCI type; the host's namespaces have none. */
  pathsOf(sandbox: SandboxRecord): { network?: string; uts?: string; ipc?: string; user?: string } {
    const folder = this.folderOf(sandbox.id);
    const hostIpc = sandbox.config.linux?.securityContext?.namespaceOptions?.ipc === namespaceModes.node;
    return {
      ...(!this.onHostNetwork(sandbox) && { network: join(folder, 'net'), uts: join(folder, 'uts') }),
      ...(!hostIpc && { ipc: join(folder, 'ipc') }),
      ...(idRangesOf(sandbox.config) && { user: join(folder, 'user') }),
    };
  }

  podFiles(sandbox: SandboxRecord): Record<string, string> {
    const folder = this.folderOf(sandbox.id);
    const hostIpc = sandbox.config.linux?.securityContext?.namespaceOptions?.ipc === namespaceModes.node;
    return {
      '/dev/shm': hostIpc ? '/dev/shm' : join(folder, 'shm'),
      '/etc/hosts': join(folder, 'hosts'),
      '/etc/hostname': join(folder, 'hostname'),
      '/etc/resolv.conf': sandbox.config.dnsConfig ? join(folder, 'resolv.conf') : '/etc/resolv.conf',
    };
  }

  onHostNetwork(sandbox: SandboxRecord): boolean {
    return sandbox.config.linux?.securityContext?.namespaceOptions?.network === namespaceModes.node;
  }

  async isAlive(sandbox: SandboxRecord): Promise<boolean> {
    for (const path of Object.values(this.pathsOf(sandbox)))
      if ((await statfs(path).catch(() => undefined))?.type !== namespaceFileSystem) return false;
    return true;
  }

  async nameAddress(sandbox: SandboxRecord, ip: string | undefined): Promise<void> {
    if (ip === undefined) return;
    const hosts = `127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost\n${ip}\t${sandbox.config.hostname}\n`;
    await writeFile(join(this.folderOf(sandbox.id), 'hosts'), hosts);
  }

  /** Lets go of the namespaces: the kernel removes them when no process is left in them. */
  async release(sandbox: SandboxRecord): Promise<void> {
    await unmount(this.processes, ...Object.values(this.pathsOf(sandbox)), join(this.folderOf(sandbox.id), 'shm'));
  }

  async remove(sandbox: SandboxRecord): Promise<void> {
    await this.release(sandbox);
    await rm(this.folderOf(sandbox.id), { recursive: true, force: true });
  }
}
