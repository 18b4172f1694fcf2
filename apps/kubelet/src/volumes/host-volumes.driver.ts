import { chmod, lstat, mkdir, open, readdir, readlink, realpath, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { unixPluginSockets } from '@orrery/grpc/plugins';
import { type NodeRoot, type Processes, rootlessHost, systemProcesses } from '@orrery/runtime';
import type { NodeMount } from '@orrery/service';
import { writeAtomically } from './atomic-payload.driver.ts';
import { HostMounter } from './host-mounter.driver.ts';
import { changeOwner, handleOnly, isRoot, mayMount, pathOf, unlessMissing } from './machine-files.driver.ts';
import type { Mounter } from './mounter.ts';
import { cannotBeCreated, inNodeMount } from './node-paths.driver.ts';
import { OwnHostPaths, type OwnHostPathsSettings } from './own-host-paths.driver.ts';
import type { FolderOptions, Links, PathKind, PayloadFile, VolumeDriver } from './volume-driver.ts';

export interface HostVolumesOptions {
  /** The kubelet's own folder. With it, folders in shared memory below it are links into one file system, `memory`. */
  readonly folder?: string;
  /** What mounts and unmounts. Default: the machine's. */
  readonly processes?: Processes;
  /** Where the node has hostPaths of its own. */
  readonly root?: NodeRoot;
  readonly mounts?: readonly NodeMount[] | undefined;
  /** hostPaths are stored in `folder`, and not the host's. */
  readonly ownHostPaths?: OwnHostPathsSettings | undefined;
}

const hostLinks: Links = {
  async make(path, target) {
    const present = await readlink(path).catch(() => undefined);
    if (present === target) return;
    if (present === undefined) await mkdir(dirname(path), { recursive: true });
    else await rm(path);
    await symlink(target, path);
  },
  async remove(path) {
    if ((await unlessMissing(lstat(path)))?.isSymbolicLink()) await rm(path, { force: true });
  },
};

/** Volumes on the machine's own file system. Folders in memory need root; without it they are ordinary folders. */
export class HostVolumes implements VolumeDriver {
  readonly sockets = unixPluginSockets;
  readonly mounter: Mounter | undefined;
  readonly links: Links | undefined;
  readonly locateOwn: VolumeDriver['locateOwn'];
  private readonly mounts: HostMounter;
  private readonly mayMount = mayMount();
  private sharedMemory: Promise<void> | undefined;

  constructor(private readonly options: HostVolumesOptions = {}) {
    this.mounts = new HostMounter(options.processes ?? systemProcesses);
    this.mounter = this.mayMount ? this.mounts : undefined;
    this.links = hostLinks;
    const { folder, ownHostPaths } = options;
    if (folder === undefined || ownHostPaths === undefined) return;
    const own = new OwnHostPaths(join(folder, 'host-paths'), { shared: [folder, ...ownHostPaths.shared] });
    this.locateOwn = (hostPath) => this.locateIn(own, hostPath);
  }

  async makeFolder(path: string, options: FolderOptions = {}): Promise<void> {
    const { mode = 0o755, memory, group } = options;
    const isNew = (await this.kindOf(path)) === 'missing';
    const shared = memory?.shared && isNew && this.mayMount ? this.inSharedMemory(path) : undefined;
    if (shared !== undefined) await this.linkToMemory(path, shared);
    else await mkdir(path, { recursive: true });
    if (memory && this.mayMount && shared === undefined && !(await isApart(path)))
      await this.mountMemory(path, mode, memory.sizeBytes);
    // An empty folder may be from a kubelet that was killed here.
    if (!isNew && (options.mode === undefined || (await this.list(path)).length > 0)) return;
    // Without root, the kubelet could neither read nor remove a directory that excludes its owner.
    await chmod(path, isRoot() ? mode : mode | 0o700);
    if (group !== undefined && isRoot()) {
      await changeOwner(path, 0, group);
      await chmod(path, mode | 0o2770);
    }
  }

  async makeFolderInVolume(path: string, volume: string): Promise<void> {
    const missing: string[] = [];
    for (let folder = path; (await this.kindOf(folder)) === 'missing'; folder = dirname(folder))
      missing.unshift(folder);
    const { mode } = await stat(volume);
    for (const folder of missing) {
      await mkdir(folder);
      // Not left to `mkdir`: it takes away what the process' umask says.
      await chmod(folder, mode & 0o7777);
    }
  }

  async copyFolder(from: string, to: string): Promise<void> {
    const { processes = systemProcesses } = this.options;
    const { exitCode, stderr } = await processes.run('cp', ['-aT', '--remove-destination', from, to]);
    if (exitCode !== 0) throw new Error(stderr.trim().split('\n')[0] || `cp exited with ${exitCode}`);
  }

  writePayload(folder: string, files: readonly PayloadFile[], group?: number): Promise<void> {
    return writeAtomically(folder, files, group);
  }

  async writeFile(path: string, data: Uint8Array, mode: number): Promise<void> {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, data);
    await chmod(path, mode);
  }

  async readFile(path: string, bytesMax: number, side?: 'end'): Promise<Uint8Array | undefined> {
    await using file = await unlessMissing(open(path));
    const from = side && file ? Math.max(0, (await file.stat()).size - bytesMax) : 0;
    const read = await file?.read(new Uint8Array(bytesMax), 0, bytesMax, from);
    return read?.buffer.subarray(0, read.bytesRead);
  }

  async readInside(folder: string, path: string, bytesMax: number): Promise<Uint8Array | undefined> {
    const resolved = await this.resolveInside(folder, path);
    if (resolved === undefined) return undefined;
    // Other systems have neither `O_PATH` nor /proc, and no real container that could change the path.
    if (process.platform !== 'linux')
      return (await this.kindOf(resolved)) === 'file' ? this.readFile(resolved, bytesMax) : undefined;
    await using handle = await unlessMissing(open(resolved, handleOnly));
    if (handle === undefined) return undefined;
    // What the handle holds is judged, since a container may have changed the path meanwhile.
    const isInside = (await realpath(pathOf(handle))).startsWith((await realpath(folder)) + sep);
    return isInside && (await handle.stat()).isFile() ? await this.readFile(pathOf(handle), bytesMax) : undefined;
  }

  async locate(hostPath: string): Promise<string> {
    const { root, folder } = this.options;
    if (folder && rootlessHost() && (await cannotBeCreated(hostPath))) return join(folder, 'host-paths', hostPath);
    return (await root?.resolve(hostPath)) ?? hostPath;
  }

  async ownEntryOf(hostPath: string): Promise<{ name: string; path: string } | undefined> {
    return this.options.root?.ownEntryOf(hostPath);
  }

  mounted(hostPath: string): { path: string; readOnly: boolean } | undefined {
    return inNodeMount(hostPath, this.options.mounts ?? []);
  }

  async kindOf(path: string): Promise<PathKind> {
    const stat = await unlessMissing(realpath(path).then((real) => lstat(real)));
    if (stat === undefined) return 'missing';
    if (stat.isDirectory()) return 'folder';
    if (stat.isSocket()) return 'socket';
    if (stat.isCharacterDevice()) return 'characterDevice';
    return stat.isBlockDevice() ? 'blockDevice' : 'file';
  }

  async resolveInside(folder: string, path: string): Promise<string | undefined> {
    const root = await realpath(folder);
    const wanted = join(folder, path);
    for (let existing = wanted; existing.startsWith(folder); existing = dirname(existing)) {
      const real = await unlessMissing(realpath(existing));
      if (real === undefined) continue;
      if (real !== root && !real.startsWith(root + sep)) return undefined;
      return join(real, wanted.slice(existing.length));
    }
    return undefined;
  }

  async list(path: string): Promise<string[]> {
    return (await unlessMissing(readdir(path)))?.sort() ?? [];
  }

  async remove(path: string): Promise<void> {
    await this.mounts.unmountBelow(path);
    await rm(path, { recursive: true, force: true });
    const shared = this.inSharedMemory(path);
    if (shared !== undefined) await rm(shared, { recursive: true, force: true });
  }

  /** Ends all mounts at and below a folder, and the loop devices of files there; what lies on disk stays. */
  async unmount(path: string): Promise<void> {
    await this.mounts.unmountBelow(path);
    await this.mounts.detachLoopsBelow(path);
  }

  private async locateIn(own: OwnHostPaths, hostPath: string): Promise<{ path: string; readOnly: boolean }> {
    const { path, readOnly, isShared } = await own.locate(hostPath);
    if (isShared) return { path: await this.locate(path), readOnly };
    // Another network plugin's binaries run in the node's root, and exchange files with its pods there.
    const { root } = this.options;
    const inRoot = await root?.resolve(hostPath);
    return root && inRoot?.startsWith(root.folder + sep) ? { path: inRoot, readOnly: false } : { path, readOnly };
  }

  /** Where a folder of the kubelet has its counterpart in memory; undefined for what is not below the kubelet's folder. */
  private inSharedMemory(path: string): string | undefined {
    const { folder } = this.options;
    if (folder === undefined || !path.startsWith(folder + sep)) return undefined;
    return join(folder, 'memory', relative(folder, path));
  }

  private async linkToMemory(path: string, target: string): Promise<void> {
    this.sharedMemory ??= this.mountSharedMemory();
    await this.sharedMemory;
    await mkdir(target, { recursive: true });
    await mkdir(dirname(path), { recursive: true });
    // A link that is there has lost its target to a restart of the machine.
    await rm(path, { force: true });
    await symlink(target, path);
  }

  private async mountSharedMemory(): Promise<void> {
    const path = join(this.options.folder ?? '', 'memory');
    try {
      await mkdir(path, { recursive: true });
      if (!(await isApart(path))) await this.mountMemory(path, 0o700, 0);
    } catch (error) {
      this.sharedMemory = undefined;
      throw error;
    }
  }

  private async mountMemory(path: string, mode: number, sizeBytes: number): Promise<void> {
    const options = [`mode=${mode.toString(8)}`, ...(sizeBytes > 0 ? [`size=${sizeBytes}`] : [])];
    await this.mounts.mount({ source: 'tmpfs', target: path, type: 'tmpfs', options });
  }
}

/** Whether a file system of its own is mounted there. */
async function isApart(path: string): Promise<boolean> {
  return (await stat(path)).dev !== (await stat(dirname(path))).dev;
}
