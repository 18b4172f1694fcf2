import { accessSync, closeSync, constants, existsSync, openSync, readFileSync, readSync, statfsSync } from 'node:fs';
import { delimiter, dirname } from 'node:path';
import { cniPluginFolders, findProgram, hasCapability, needsDynamicLoader, unfitForOverlay } from '@orrery/runtime';
import { firewalldRules } from './firewall-rules.ts';
import { firewalldBlocksPods } from './firewalld.driver.ts';
import type { HostFacts } from './host-facts.ts';
import { packageManagers, programs } from './packages.ts';
import { rootlessFacts } from './rootless-facts.driver.ts';

const elfHeadBytes = 4096;

/** Debian installs nats-server, runc and iptables in folders that only root's `PATH` has. Child processes inherit the change. */
export function addSystemFoldersToPath(): void {
  if (process.platform === 'win32') return;
  const folders = (process.env.PATH ?? '/usr/bin:/bin').split(delimiter);
  process.env.PATH = [...folders, ...['/usr/sbin', '/sbin'].filter((one) => !folders.includes(one))].join(delimiter);
}

/** Only reads, and starts no process. `dataFolder` need not exist. */
export function hostFacts(dataFolder: string): HostFacts {
  const paths = programs.map((name) => [
    name,
    name === 'cni-plugins' ? findProgram('bridge', cniPluginFolders) : findProgram(name),
  ]);
  const found: HostFacts['programs'] = Object.fromEntries(paths);
  const unfit = process.platform === 'linux' ? unfitForOverlay(fileSystemType(dataFolder) ?? 0) : undefined;
  return {
    platform: process.platform,
    isRoot: process.getuid?.() === 0,
    missingCapabilities: (['NET_ADMIN', 'SYS_ADMIN'] as const).filter((name) => !hasCapability(name)),
    cgroups: cgroups(),
    isDataOnOverlay: unfit === 'overlayfs',
    unfitDataFileSystem: unfit === 'overlayfs' ? undefined : unfit,
    programs: found,
    isBusyboxDynamic: found.busybox !== undefined && needsDynamicLoader(headOf(found.busybox)),
    hasDocker: findProgram('docker') !== undefined,
    firewalldFix: firewalldBlocksPods() ? firewalldRules() : undefined,
    packageManager: packageManagers.find((name) => findProgram(name)),
    rootless: process.platform === 'linux' && process.getuid?.() !== 0 ? rootlessFacts() : undefined,
  };
}

/** runc cannot start a container without these. A container has only the controllers that were delegated to it. */
function missingControllers(): string[] {
  const present = readFileSync('/sys/fs/cgroup/cgroup.controllers', 'utf8').split(/\s/);
  return ['cpu', 'memory', 'pids'].filter((controller) => !present.includes(controller));
}

function cgroups(): HostFacts['cgroups'] {
  const version = existsSync('/sys/fs/cgroup/cgroup.controllers') ? 2 : 1;
  // With v1, systemd mounts the folder above the controllers read-only.
  const folder = version === 2 ? '/sys/fs/cgroup' : '/sys/fs/cgroup/memory';
  if (!existsSync(folder)) return undefined;
  try {
    accessSync(folder, constants.W_OK);
    return { version, isWritable: true, missingControllers: version === 2 ? missingControllers() : [] };
  } catch {
    return { version, isWritable: false };
  }
}

/** Of the folder, or of the nearest one above it that exists. */
function fileSystemType(folder: string): number | undefined {
  try {
    return statfsSync(folder).type;
  } catch {
    return dirname(folder) === folder ? undefined : fileSystemType(dirname(folder));
  }
}

/** Empty for a file that may be executed but not read. */
function headOf(path: string): Buffer {
  const head = Buffer.alloc(elfHeadBytes);
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    return head.subarray(0, readSync(file, head));
  } catch {
    return Buffer.alloc(0);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
