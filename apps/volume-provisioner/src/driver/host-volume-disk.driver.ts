import { chmod, mkdir, rmdir, stat, statfs, truncate, unlink, writeFile } from 'node:fs/promises';
import { GrpcCode, GrpcError } from '@orrery/grpc/plugins';
import type { VolumeUsage } from '@orrery/proto/csi';
import { bindOptions, type Processes } from '@orrery/runtime';
import { bytesUsed, type Stored, type VolumeDisk } from './volume-disk.ts';

/**
 * Runs the command after `$2` while the file system of device `$2`, mounted at `$1`, stands still. The working folder holds on to that file system, so no
 * other is ever frozen.
 */
const whileFrozen =
  'cd "$1" && [ "$(stat -c %d .)" = "$(stat -c %r "$2")" ] && fsfreeze -f . || exit; shift 2; "$@"; s=$?; fsfreeze -u .; exit $s';

/** Volumes as folders and sparse files in one folder of the machine. */
export class HostVolumeDisk implements VolumeDisk {
  constructor(
    private readonly folder: string,
    private readonly processes: Processes,
  ) {}

  async sizeBytes(): Promise<number> {
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    const { blocks, bsize } = await statfs(this.folder);
    return Math.floor((blocks * bsize) / 1024 ** 2) * 1024 ** 2;
  }

  async create({ name, form, bytes }: Stored, source: Stored | undefined): Promise<void> {
    const path = this.pathOf(name);
    await this.remove(name);
    if (source) return this.copy(source, path);
    if (form === 'folder') return mkdir(path).then(() => chmod(path, 0o777));
    await writeFile(path, '', { mode: 0o600 });
    await truncate(path, bytes);
    if (form === 'image') await this.run('mkfs.ext4', '-q', '-F', '-m0', path);
  }

  async remove(name: string): Promise<void> {
    await this.detach(name);
    await this.run('rm', '-rf', '--one-file-system', this.pathOf(name));
  }

  async stage({ name, form, bytes }: Stored, target: string, flags: readonly string[]): Promise<void> {
    const path = this.pathOf(name);
    if (await this.isMounted(target)) return;
    if (form !== 'folder' && (await this.deviceOf(name)) === undefined) {
      await truncate(path, bytes);
      if (form === 'block') await this.run('losetup', '-f', path);
      else await this.growUnmounted(path);
    }
    if (form === 'block') return;
    const options = form === 'folder' ? await bindOptions(path, flags) : ['loop', ...flags];
    await this.run('mount', '-o', options.join(), '--', path, target);
  }

  async unstage(name: string, path: string): Promise<void> {
    await this.unmount(path);
    await this.detach(name);
  }

  async publish({ name, form }: Stored, staged: string, target: string, readOnly: boolean): Promise<void> {
    if (await this.isMounted(target)) return;
    const source = form === 'block' ? await this.deviceOf(name) : (await this.isMounted(staged)) && staged;
    if (!source) throw new GrpcError(GrpcCode.failedPrecondition, `volume ${name} is not staged`);
    await (form === 'block' ? writeFile(target, '') : mkdir(target, { recursive: true }));
    await this.run('mount', '-o', (await bindOptions(source, readOnly ? ['ro'] : [])).join(), '--', source, target);
  }

  async unpublish(target: string): Promise<void> {
    await this.unmount(target);
    const found = await stat(target).catch(() => undefined);
    if (found) await (found.isDirectory() ? rmdir(target) : unlink(target));
  }

  async grow({ name, form, bytes }: Stored): Promise<void> {
    const device = await this.deviceOf(name);
    if (device === undefined) return;
    await truncate(this.pathOf(name), bytes);
    await this.run('losetup', '-c', device);
    if (form !== 'image') return;
    // The kernel wants CAP_SYS_RESOURCE for this, which root in a container may lack.
    await this.run('resize2fs', device).catch((cause: Error) => {
      throw new GrpcError(GrpcCode.failedPrecondition, `the volume grows when it is mounted next: ${cause.message}`, {
        cause,
      });
    });
  }

  async usage(volume: Stored, path: string): Promise<VolumeUsage[]> {
    if (volume.form !== 'image')
      return [bytesUsed(volume, Number.parseInt(await this.run('du', '-sxB1', this.pathOf(volume.name)), 10))];
    const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(path, { bigint: true });
    return [
      { unit: 'BYTES', total: blocks * bsize, used: (blocks - bfree) * bsize, available: bavail * bsize },
      { unit: 'INODES', total: files, used: files - ffree, available: ffree },
    ];
  }

  private async copy({ name, form }: Stored, path: string): Promise<void> {
    const copying = ['-axT', '--reflink=auto', '--sparse=always', this.pathOf(name), path];
    const device = await this.deviceOf(name);
    const mounted = device && form === 'image' ? await this.mountOf(device) : undefined;
    if (device) await this.run('sync', device);
    // In a session of its own, so that the volume thaws even if this process is killed.
    if (device && mounted)
      await this.run('setsid', '-fw', 'sh', '-c', whileFrozen, 'sh', mounted, device, 'cp', ...copying);
    else await this.run('cp', ...copying);
  }

  private async growUnmounted(path: string): Promise<void> {
    const { exitCode, stdout, stderr } = await this.processes.run('e2fsck', ['-fp', path]);
    // 1 and 2 say that something was mended.
    if (exitCode > 2) throw new GrpcError(GrpcCode.internal, `e2fsck failed: ${stdout}${stderr}`.trim());
    await this.run('resize2fs', path);
  }

  private async mountOf(device: string): Promise<string | undefined> {
    const { stdout } = await this.processes.run('findmnt', ['-fJ', '-o', 'TARGET', '-S', device]);
    return stdout === '' ? undefined : JSON.parse(stdout).filesystems[0]?.target;
  }

  private async deviceOf(name: string): Promise<string | undefined> {
    return (await this.loopOf(name))[0] || undefined;
  }

  private async detach(name: string): Promise<void> {
    const [device, clearsItself] = await this.loopOf(name);
    if (device && clearsItself === '0') await this.run('losetup', '-d', device);
  }

  private async loopOf(name: string): Promise<string[]> {
    if (!(await stat(this.pathOf(name)).catch(() => undefined))?.isFile()) return [];
    return (await this.run('losetup', '-nO', 'NAME,AUTOCLEAR', '-j', this.pathOf(name))).split(/\s+/);
  }

  private async unmount(path: string): Promise<void> {
    if (await this.isMounted(path)) await this.run('umount', '-l', '--', path);
  }

  private async isMounted(path: string): Promise<boolean> {
    return (await this.processes.run('mountpoint', ['-q', '--', path])).exitCode === 0;
  }

  private pathOf(name: string): string {
    return `${this.folder}/${name}`;
  }

  private async run(command: string, ...args: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.processes.run(command, args);
    if (exitCode !== 0)
      throw new GrpcError(GrpcCode.internal, `${command} failed: ${stderr.trim() || `exit status ${exitCode}`}`);
    return stdout;
  }
}
