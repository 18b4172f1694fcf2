import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readFile, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { ignoring } from '@orrery/runtime';
import { unlessMissing } from './machine-files.driver.ts';
import { VolumeError } from './volume-error.ts';

export interface OwnHostPathsSettings {
  /** What this node's kubelet and runtime use on the host, beside the kernel's paths. */
  readonly shared: readonly string[];
}

/** The kernel's interfaces, and the handles of its namespaces and its packet filter. They store no files. */
const alwaysShared = ['/proc', '/sys', '/dev', '/run/netns', '/run/xtables.lock'];

/** What kind's node image provides. Pods read the host's, where it has them. */
const system = /^\/(usr(?!\/local(\/|$))|s?bin|lib(64)?|boot|etc\/(ssl|pki|ca-certificates))(\/|$)/;

/** Parents come first. */
const directories = [
  ...['/', '/etc', '/home', '/media', '/mnt', '/opt', '/root', '/run', '/srv', '/usr', '/usr/local', '/usr/local/bin'],
  ...['/var', '/var/cache', '/var/lib', '/var/local', '/var/log'],
];
const stickyDirectories = ['/tmp', '/var/tmp', '/run/lock'];
/** The kubelet writes into these, so they must not be symbolic links. */
export const populatedHostPaths: readonly string[] = [...directories, ...stickyDirectories];
const links = { '/var/run': '../run', '/var/lock': '../run/lock' };
const copiedFiles = ['group', 'hosts', 'localtime', 'os-release', 'passwd', 'resolv.conf'].map(
  (name) => `/etc/${name}`,
);
const machineId = '/etc/machine-id';

/** As Linux. */
const linksMax = 40;

/** The files of a node with `--host-paths node`: a directory that stands for its `/`. */
export class OwnHostPaths {
  private readonly shared: readonly string[];
  private populating: Promise<void> | undefined;

  constructor(
    private readonly root: string,
    { shared }: OwnHostPathsSettings,
  ) {
    this.shared = [...alwaysShared, ...shared.map((path) => path.replace(/^\/var\/run\//, '/run/'))];
  }

  /** Where a path of the node is stored. `isShared`: it is the host's path, which the node's components use too. Throws `VolumeError`. */
  async locate(named: string): Promise<{ path: string; readOnly: boolean; isShared: boolean }> {
    this.populating ??= this.populate().finally(() => {
      this.populating = undefined;
    });
    await this.populating;
    const path = await this.followLinks(named);
    if (this.shared.some((parent) => `${path}/`.startsWith(`${parent}/`)))
      return { path, readOnly: false, isShared: true };
    if (system.test(path) && (await stat(path).catch(() => undefined)))
      return { path, readOnly: true, isShared: false };
    return { path: posix.join(this.root, path), readOnly: false, isShared: false };
  }

  /** A link that a pod has made leads to a path of the node. The kernel would follow it on the host. */
  private async followLinks(named: string): Promise<string> {
    const rest = named.split('/');
    let path = '/';
    for (let followed = 0; rest.length > 0;) {
      const next = posix.resolve(path, rest.shift() ?? '');
      const target = await readlink(this.root + next).catch(ignoring('ENOENT', 'ENOTDIR', 'EINVAL'));
      if (target === undefined) path = next;
      else if (++followed > linksMax) throw new VolumeError(`stat ${named}: too many levels of symbolic links`);
      else {
        rest.unshift(...target.split('/'));
        if (target.startsWith('/')) path = '/';
      }
    }
    return path;
  }

  /** The machine ID comes last, so a kubelet that was killed here starts over. A restore may have replaced the directory. */
  private async populate(): Promise<void> {
    if (await unlessMissing(stat(this.root + machineId))) return;
    for (const path of populatedHostPaths) {
      const isNew = await mkdir(this.root + path, { recursive: true });
      if (isNew) await chmod(this.root + path, stickyDirectories.includes(path) ? 0o1777 : 0o755);
    }
    for (const [path, target] of Object.entries(links))
      await symlink(target, this.root + path).catch(ignoring('EEXIST'));
    for (const path of copiedFiles) {
      const content = await readFile(path).catch(ignoring('ENOENT', 'EACCES', 'EISDIR'));
      if (content) await this.create(path, content);
    }
    await this.create(machineId, `${randomBytes(16).toString('hex')}\n`);
  }

  private async create(path: string, content: Uint8Array | string): Promise<void> {
    const file = this.root + path;
    await writeFile(file, content, { flag: 'wx' }).then(() => chmod(file, 0o644), ignoring('EEXIST'));
  }
}
