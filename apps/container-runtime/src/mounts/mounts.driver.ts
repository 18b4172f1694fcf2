import { stat, statfs } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { CriError } from '@orrery/cri';
import type { Processes, RunResult } from '@orrery/runtime';
import { isInUserNamespace, mountOf, readMountTable, unfitForOverlay } from '@orrery/runtime';

/** mount(2) takes one page of options, and silently cuts off the rest. */
const optionBytesMax = 4095;

/** From util-linux 2.39 on, `mount` passes options through fsconfig(2), whose 256 bytes for a value hold ten layers. This has it use mount(2). */
export const forceMount2 = 'LIBMOUNT_FORCE_MOUNT2=always';

export interface OverlayMount {
  /** The lowest first; all in one folder. */
  readonly lower: readonly string[];
  readonly upper: string;
  readonly work: string;
  readonly target: string;
  /** SELinux label of all its files. */
  readonly label?: string | undefined;
}

export async function mountOverlay(processes: Processes, overlay: OverlayMount): Promise<void> {
  const { cwd, options } = overlayOptions(overlay);
  const mount = ['mount', '-t', 'overlay', 'overlay', '-o', options, overlay.target];
  const { exitCode, stderr } = await processes.run('env', [forceMount2, ...mount], { cwd });
  if (exitCode === 0) return;
  const failure = `mount failed: ${stderr.trim() || `exit code ${exitCode}`}`;
  throw new CriError('unknown', await withCause(failure, overlay));
}

/** `mount` says only "wrong fs type, bad option, bad superblock". */
async function withCause(failure: string, { upper }: OverlayMount): Promise<string> {
  const name = unfitForOverlay((await statfs(upper)).type);
  if (name === undefined) return failure;
  const advice = 'choose a directory on ext4, XFS, Btrfs or tmpfs with --data, such as a volume inside a container';
  return `the data directory is on ${name}, which cannot hold container layers: ${advice} (${failure})`;
}

/** Runs a command to which the target shows the overlay. Nobody else sees the mount, and it goes with the command, however that ends. */
export async function runOnOverlay(
  processes: Processes,
  overlay: OverlayMount,
  command: readonly string[],
): Promise<RunResult> {
  const { cwd, options } = overlayOptions(overlay);
  const script = `${forceMount2} mount -t overlay overlay -o "$1" "$2" && shift 2 && exec "$@"`;
  const args = ['--mount', 'sh', '-c', script, 'sh', options, overlay.target, ...command];
  const result = await processes.run('unshare', args, { cwd });
  if (result.exitCode === 0 || !result.stderr.startsWith('mount:')) return result;
  return { ...result, stderr: await withCause(result.stderr.trim(), overlay) };
}

/** Lower folders by their names in `cwd`: all options together have to fit into one page. Throws `CriError` where they do not. */
export function overlayOptions({ lower, upper, work, label }: OverlayMount): {
  readonly cwd: string;
  readonly options: string;
} {
  const names = lower.map((path) => basename(path)).reverse();
  // Only the host's root may write the `trusted` attributes in which overlayfs notes deletions.
  const attributes = isInUserNamespace() ? 'userxattr,' : '';
  const options = `${attributes}lowerdir=${names.join(':')},upperdir=${upper},workdir=${work}${label ? `,context="${label}"` : ''}`;
  if (Buffer.byteLength(options) > optionBytesMax) {
    const advice = 'squash the image, or use a data folder with a shorter path';
    throw new CriError('unknown', `${lower.length} layers do not fit into the options of one overlay mount: ${advice}`);
  }
  return { cwd: dirname(lower[0] ?? upper), options };
}

export async function mountTmpfs(processes: Processes, target: string, sizeBytes: number): Promise<void> {
  await mustRun(processes, 'mount', [
    '-t',
    'tmpfs',
    '-o',
    `nosuid,nodev,noexec,mode=1777,size=${sizeBytes}`,
    'shm',
    target,
  ]);
}

/** Takes every mount at these paths away, at once even where it is in use. Nothing happens where there is none. */
export async function unmount(processes: Processes, ...paths: readonly string[]): Promise<void> {
  // One program for all; a second time only where mounts lie on top of each other.
  for (;;) {
    const mounted = await mountPoints(paths);
    if (mounted.length === 0) return;
    await mustRun(processes, 'umount', ['-l', ...mounted]);
  }
}

/** A mount of ours shows another device than the folder that it is in. The list of all mounts would grow with the number of pods. */
async function mountPoints(paths: readonly string[]): Promise<string[]> {
  const device = (path: string) =>
    stat(path).then(
      ({ dev }) => dev,
      () => undefined,
    );
  const mounted = await Promise.all(
    paths.map(async (path) => {
      const own = await device(path);
      return own !== undefined && own !== (await device(dirname(path)));
    }),
  );
  return paths.filter((_path, at) => mounted[at]);
}

export async function mustRun(
  processes: Processes,
  command: string,
  args: readonly string[],
  cwd?: string,
): Promise<string> {
  const { exitCode, stdout, stderr } = await processes.run(command, args, cwd === undefined ? {} : { cwd });
  if (exitCode !== 0) throw new CriError('unknown', `${command} failed: ${stderr.trim() || `exit code ${exitCode}`}`);
  return stdout;
}

/** Throws unless mounts below `path` are passed on to other namespaces and back. */
export async function mustBeShared(path: string): Promise<void> {
  const found = await mountOf(path, await readMountTable());
  if (!found?.isShared)
    throw new CriError('unknown', `path "${path}" is mounted on "${found?.point}" but it is not a shared mount`);
}
