import { randomBytes } from 'node:crypto';
import { lstat, mkdir, readdir, readlink, symlink, unlink, writeFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { ignoring } from '../disk/system-error.ts';

export interface NodeRootSettings {
  /** Absolute. */
  readonly folder: string;
  /** Path on the node → the directory of the host that stands for it. Only directly below `/var` and `/var/lib`. */
  readonly aliases?: Readonly<Record<string, string>>;
}

/** Where a process in the root sees the host's root. Empty for all others. */
const hostMount = '/.host';

/** Directories of the node, in which each entry of the host is a link. What is created in them stays on the node. */
const merged = ['/', '/etc', '/opt', '/run', '/var', '/var/lib'];

/** Never the host's, where a single node or another container engine may have left them. */
const reserved = ['/etc/cni', '/opt/cni', '/var/lib/cni', '/run/flannel', '/run/calico', '/var/lib/calico'];

/** The start of a hostPath that may be the node's own. Other directories hold users' data, which they expect on the host. */
const ownEntry = /^(?:\/(?:run|var\/lib)\/[^/]+|\/(?:etc|opt)\/cni)(?=\/|$)/;

const enterScript = `mount --rbind / "$0${hostMount}"; exec chroot "$0" "$@"`;

/**
 * The root directory of one of several nodes on a host. A network plugin's pods and its CNI binaries exchange files at fixed paths, which each node
 * needs for itself. Mounts would need mount points on the host; links do not. Several processes may use one root at a time.
 */
export class NodeRoot {
  readonly folder: string;
  private readonly aliases: Readonly<Record<string, string>>;

  constructor({ folder, aliases = {} }: NodeRootSettings) {
    this.folder = folder;
    this.aliases = aliases;
  }

  /** Where a hostPath of the node is stored on the host. */
  async resolve(hostPath: string): Promise<string> {
    const path = posix.normalize(hostPath).replace(/^\/var\/run(?=\/)/, '/run');
    if (path === '/etc/machine-id') return this.machineIdFile();
    const [entry] = ownEntry.exec(path) ?? [];
    if (entry === undefined) return hostPath;
    await this.update();
    const found = await lstat(this.folder + entry).catch(ignoring('ENOENT'));
    return found?.isSymbolicLink() ? hostPath : this.folder + path;
  }

  /** What to mount over `cni` in a hostPath of all of `/etc` or `/opt`. It leaves an empty mount point on the host. */
  async ownEntryOf(hostPath: string): Promise<{ name: string; path: string } | undefined> {
    const entry = posix.join(hostPath, 'cni');
    if (entry !== '/etc/cni' && entry !== '/opt/cni') return undefined;
    await mkdir(entry).catch(ignoring('EEXIST', 'EACCES', 'EROFS', 'ENOENT'));
    const hasMountPoint = (await lstat(entry).catch(ignoring('ENOENT')))?.isDirectory();
    return hasMountPoint ? { name: 'cni', path: await this.resolve(entry) } : undefined;
  }

  /** Where a process in the root finds a path of the host. */
  seenInside(path: string): string {
    return path.startsWith(`${this.folder}/`) ? path.slice(this.folder.length) : hostMount + path;
  }

  /** The words that run a command in the root. Needs `CAP_SYS_ADMIN`; its mounts end with the command. */
  async enter(): Promise<string[]> {
    await this.update();
    return ['unshare', '--mount', '--propagation', 'private', 'sh', '-ec', enterScript, this.folder];
  }

  /** Plugins derive a node's identity from it. */
  private async machineIdFile(): Promise<string> {
    const file = `${this.folder}/.machine-id`;
    await mkdir(this.folder, { recursive: true });
    await writeFile(file, `${randomBytes(16).toString('hex')}\n`, { flag: 'wx' }).catch(ignoring('EEXIST'));
    return file;
  }

  /** Follows what the host has gained and lost. */
  private async update(): Promise<void> {
    const { folder, aliases } = this;
    for (const path of [hostMount, ...merged, ...reserved, '/etc/cni/net.d', '/opt/cni/bin'])
      await mkdir(folder + path, { recursive: true });
    // The host's may be relative, and would then lead to the host's /run.
    await this.link('/var/run', '/run');
    for (const [path, target] of Object.entries(aliases)) {
      await mkdir(target, { recursive: true });
      // It is stale after the data directory was moved.
      const linked = await this.targetOf(path);
      if (linked !== undefined && linked !== hostMount + target) await this.unlink(path);
      await this.link(path, hostMount + target);
    }
    for (const path of merged) await this.merge(path);
  }

  private async merge(directory: string): Promise<void> {
    const own = new Set(await readdir(this.folder + directory));
    const hosts = new Set(await readdir(directory).catch(ignoring('ENOENT')));
    const onlyIn = (names: Set<string>, others: Set<string>) =>
      [...names].filter((name) => !others.has(name)).map((name) => posix.join(directory, name));
    for (const path of onlyIn(hosts, own)) await this.link(path, hostMount + path);
    for (const path of onlyIn(own, hosts))
      if ((await this.targetOf(path)) === hostMount + path) await this.unlink(path);
  }

  private async link(path: string, target: string): Promise<void> {
    await symlink(target, this.folder + path).catch(ignoring('EEXIST'));
  }

  private async unlink(path: string): Promise<void> {
    await unlink(this.folder + path).catch(ignoring('ENOENT'));
  }

  private targetOf(path: string): Promise<string | undefined> {
    return readlink(this.folder + path).catch(ignoring('ENOENT', 'EINVAL'));
  }
}
