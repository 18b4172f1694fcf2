import { chmod, lchown, lstat, readdir, realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { findProgram, type Processes, readMountTable } from '@orrery/runtime';
import { howToInstall, packageManagers } from '../host/packages.ts';

const setgid = 0o2000;
const pathsPerCommandMax = 200;
const aclAttributes = ['system.posix_acl_access', 'system.posix_acl_default'];

/** The number of lremovexattr(2), which Node does not offer. */
const removalCalls: Partial<Record<NodeJS.Architecture, number>> = { x64: 198, arm64: 15, riscv64: 15 };
const perlRemoval = `my ($call, $name) = splice @ARGV, 0, 2; syscall($call + 0, $_, $name) == 0 or warn "$_: $!\\n" for @ARGV`;

/**
 * Frees a data directory of the default ACL and the setgid bit that it has inherited, and all in it that has them in turn. They would reach the files of
 * images and volumes, where an ACL overrides the group's mode and the umask. Resolves with a warning if the ACL stays.
 */
export async function dropInheritedPermissions(
  dataFolder: string,
  processes: Processes,
  isInstalled = (program: string) => findProgram(program) !== undefined,
): Promise<string | undefined> {
  const root = await realpath(dataFolder);
  // What is mounted here is the user's, or belongs to a running container.
  const mountPoints = new Set((await readMountTable()).map(({ point }) => point));
  await dropSetgid(root, mountPoints);
  if (!(await hasDefaultAcl(root, processes))) return undefined;
  const problem =
    'pods that do not run as root may be denied their files, because the data directory has a default ACL';
  const command = removalCommand(isInstalled);
  if (!command) return `${problem}: ${howToInstall('setfattr', packageManagers.find(isInstalled), false)}`;
  const complaint = await removeAcls(root, mountPoints, command, processes);
  if (!(await hasDefaultAcl(root, processes))) return undefined;
  return `${problem} (${complaint}): choose another one with --data`;
}

/** Only a default ACL overrides the umask. */
async function hasDefaultAcl(folder: string, processes: Processes): Promise<boolean> {
  const probe = join(folder, '.acl-probe');
  await rm(probe, { force: true });
  await processes.run('/bin/sh', ['-c', 'umask 777; : >"$0"', probe]);
  const made = await lstat(probe).catch(unlessOutOfReach);
  await rm(probe, { force: true });
  return made !== undefined && (made.mode & 0o777) !== 0;
}

/** The root comes last, so that an interrupted run is repeated. Resolves with the error output for the root. */
async function removeAcls(
  root: string,
  mountPoints: ReadonlySet<string>,
  [program = '', ...args]: readonly string[],
  processes: Processes,
): Promise<string> {
  let complaint = '';
  const remove = async (paths: readonly string[]) => {
    for (const name of aclAttributes)
      complaint = (await processes.run(program, [...args, name, ...paths])).stderr.trim();
  };
  const batch: string[] = [];
  for await (const path of contentsOf(root, mountPoints))
    if (batch.push(path) === pathsPerCommandMax) await remove(batch.splice(0));
  if (batch.length > 0) await remove(batch);
  await remove([root]);
  return complaint;
}

/** Takes an attribute's name and paths. Not `setfacl -b`, which would replace the group's mode with the inherited one. Every Debian has Perl. */
function removalCommand(isInstalled: (program: string) => boolean): string[] | undefined {
  if (isInstalled('setfattr')) return ['setfattr', '-h', '-x'];
  const call = removalCalls[process.arch];
  return call && isInstalled('perl') ? ['perl', '-e', perlRemoval, String(call)] : undefined;
}

async function* contentsOf(folder: string, mountPoints: ReadonlySet<string>): AsyncGenerator<string> {
  for (const entry of await entriesOf(folder)) {
    const path = join(folder, entry.name);
    if (entry.isSymbolicLink() || mountPoints.has(path)) continue;
    if (entry.isDirectory()) yield* contentsOf(path, mountPoints);
    yield path;
  }
}

/** Orrery sets the bit on none of the top directories. Further down, it is inherited only as far as their group goes without a gap. */
async function dropSetgid(root: string, mountPoints: ReadonlySet<string>): Promise<void> {
  const clearBelow = async (folder: string, inheritedGid?: number): Promise<void> => {
    for (const entry of await entriesOf(folder)) {
      const path = join(folder, entry.name);
      const found = entry.isDirectory() && !mountPoints.has(path) && (await lstat(path).catch(unlessOutOfReach));
      if (!found || !(found.mode & setgid) || found.gid !== (inheritedGid ?? found.gid)) continue;
      await clearBelow(path, found.gid);
      await lchown(path, -1, process.getgid?.() ?? -1).catch(unlessOutOfReach);
      await chmod(path, found.mode & 0o7777 & ~setgid).catch(unlessOutOfReach);
    }
  };
  const { mode } = await lstat(root);
  if (mode & setgid) await chmod(root, mode & 0o7777 & ~setgid);
  await clearBelow(root);
}

async function entriesOf(folder: string) {
  return (await readdir(folder, { withFileTypes: true }).catch(unlessOutOfReach)) ?? [];
}

/** In an upgrade, the services remove files meanwhile. A file of a group that the user namespace lacks stays as it is. */
function unlessOutOfReach(error: NodeJS.ErrnoException): undefined {
  if (!['ENOENT', 'EACCES', 'EPERM'].includes(error.code ?? '')) throw error;
  return undefined;
}
