import { open, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ignoring } from '../disk/system-error.ts';

/** A line of /proc/self/mountinfo. */
export interface MountEntry {
  readonly id: number;
  readonly point: string;
  /** Those of the mount, not of its file system. */
  readonly flags: readonly string[];
  readonly isShared: boolean;
  readonly type: string;
}

/** `O_PATH`, which Node does not name. */
const handleOnly = 0o10000000;

const restrictions = ['nosuid', 'nodev', 'noexec'];

export function parseMountTable(text: string): MountEntry[] {
  const character = (_: string, octal: string) => String.fromCharCode(Number.parseInt(octal, 8));
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [id, , , , point = '', flags = '', ...rest] = line.split(' ');
      const separator = rest.indexOf('-');
      return {
        id: Number(id),
        point: point.replace(/\\([0-7]{3})/g, character),
        flags: flags.split(','),
        isShared: rest.slice(0, separator).some((field) => field.startsWith('shared:')),
        type: rest[separator + 1] ?? '',
      };
    });
}

/** Empty on other systems than Linux. */
export async function readMountTable(): Promise<MountEntry[]> {
  return parseMountTable(await procText('mountinfo'));
}

/** The mount that holds a path, or that would hold it if it were created. The kernel is asked, because mounts may hide each other. */
export async function mountOf(path: string, table: readonly MountEntry[]): Promise<MountEntry | undefined> {
  await using handle = await open(path, handleOnly).catch(() => undefined);
  if (!handle) return dirname(path) === path ? undefined : mountOf(dirname(path), table);
  const id = Number(/^mnt_id:\s*(\d+)/m.exec(await procText(`fdinfo/${handle.fd}`))?.[1]);
  return table.find((mount) => mount.id === id);
}

/** In a user namespace the kernel locks the flags of the mounts that came from outside. */
export async function hasLockedMounts(): Promise<boolean> {
  const map = await procText('uid_map');
  return map !== '' && !map.includes('4294967295');
}

/** The flags that a bind mount must repeat to become read-only where they are locked. A remount keeps the atime flags by itself. */
export function restrictionsOf(mount: MountEntry | undefined): string[] {
  return restrictions.filter((flag) => mount?.flags.includes(flag));
}

/** The flags that a new mount of proc or sysfs must repeat where they are locked. Empty for the default, `relatime`. */
export function atimeFlagsOf(mount: MountEntry | undefined): string[] {
  if (!mount) return [];
  const own = mount.flags.filter((flag) => flag === 'noatime' || flag === 'nodiratime');
  return own.includes('noatime') || mount.flags.includes('relatime') ? own : [...own, 'strictatime'];
}

/** The options of `mount` for a bind mount of `source` with further flags. Before version 2.39, it would try to clear the locked ones. */
export async function bindOptions(source: string, flags: readonly string[]): Promise<string[]> {
  const isLocked = flags.length > 0 && (await hasLockedMounts());
  return ['bind', ...(isLocked ? restrictionsOf(await mountOf(source, await readMountTable())) : []), ...flags];
}

async function procText(name: string): Promise<string> {
  return (await readFile(`/proc/self/${name}`, 'utf8').catch(ignoring('ENOENT'))) ?? '';
}
