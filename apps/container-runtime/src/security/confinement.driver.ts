import { readFile } from 'node:fs/promises';
import { CriError, seccompProfileTypes as profileTypes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { Processes } from '@orrery/runtime';
import { decodeText } from '@orrery/runtime';
import { exists } from '../files/exists.driver.ts';
import { mustRun } from '../mounts/mounts.driver.ts';
import { defaultSeccomp } from './default-seccomp.ts';

/** What the kernel's security modules are told of a container. */
export interface Confinement {
  readonly seccomp?: object | undefined;
  readonly apparmorProfile?: string | undefined;
  readonly selinux?: { readonly process: string; readonly files: string } | undefined;
}

const defaultAppArmor = 'orrery-default';
const defaultAppArmorRules = `profile ${defaultAppArmor} flags=(attach_disconnected,mediate_deleted) {
  file, network, capability, umount,
  signal (receive),
  signal (send) peer=${defaultAppArmor},
  ptrace (readby, tracedby),
  ptrace (read, trace) peer=${defaultAppArmor},
  deny mount,
  deny /proc/{kcore,sysrq-trigger} rwklx,
  deny /sys/{firmware,kernel/security}/** rwklx,
}
`;

/** Throws where the container asks for a profile that the machine cannot give it. */
export async function confinementOf(
  security: cri.LinuxContainerSecurityContext | undefined,
  capabilities: readonly string[],
  processes: Processes,
): Promise<Confinement> {
  if (!security || security.privileged) return {};
  return {
    seccomp: await seccompFilter(security.seccomp, capabilities),
    apparmorProfile: await appArmorProfile(security.apparmor, processes),
    selinux: await selinuxLabels(security.selinuxOptions),
  };
}

async function seccompFilter(profile: cri.SecurityProfile | undefined, capabilities: readonly string[]) {
  if (!profile || profile.profileType === profileTypes.unconfined) return undefined;
  if (profile.profileType === profileTypes.runtimeDefault) return defaultSeccomp(capabilities, process.arch);
  const path = profile.localhostRef.replace(/^localhost\//, '');
  try {
    const filter = JSON.parse(decodeText(await readFile(path))) as { defaultAction?: string } | null;
    // To runc, a filter without it is no filter.
    if (!filter?.defaultAction) throw new Error('it has no defaultAction');
    return filter;
  } catch (cause) {
    const why = cause instanceof SyntaxError ? 'it is not JSON' : (cause as Error).message;
    throw new CriError('unknown', `cannot load seccomp profile "${path}": ${why}`, { cause });
  }
}

async function appArmorProfile(profile: cri.SecurityProfile | undefined, processes: Processes) {
  if (!profile || profile.profileType === profileTypes.unconfined) return undefined;
  const loaded = await readFile('/sys/kernel/security/apparmor/profiles', 'utf8').catch((cause: unknown) => {
    throw new CriError('unknown', 'Cannot enforce AppArmor: AppArmor is not enabled on the host', { cause });
  });
  const name =
    profile.profileType === profileTypes.localhost ? profile.localhostRef.replace(/^localhost\//, '') : defaultAppArmor;
  if (loaded.split('\n').some((line) => line.startsWith(`${name} (`))) return name;
  if (name !== defaultAppArmor) throw new CriError('unknown', `apparmor profile not found ${name}`);
  const { exitCode, stderr } = await processes.run('apparmor_parser', ['-Kr'], { input: defaultAppArmorRules });
  if (exitCode !== 0) throw new CriError('unknown', `cannot load apparmor profile ${name}: ${stderr.trim()}`);
  return name;
}

/** Lets a container with an SELinux label use files that its pod shares. */
export async function relabelFor(
  security: cri.LinuxContainerSecurityContext | undefined,
  paths: readonly string[],
  processes: Processes,
): Promise<void> {
  const labels = !security?.privileged && (await selinuxLabels(security?.selinuxOptions));
  if (labels) await mustRun(processes, 'chcon', ['--', labels.files, ...paths]);
}

/** Without SELinux labels mean nothing, and pods that have some run all the same, as upstream's do. */
async function selinuxLabels(options: cri.SELinuxOption | undefined) {
  if (!options || !(await exists('/sys/fs/selinux/enforce'))) return undefined;
  const user = options.user || 'system_u';
  const level = options.level || 's0';
  const label = `${user}:${options.role || 'system_r'}:${options.type || 'container_t'}:${level}`;
  if (!/^([\w.]+:){3}s\d+(-s\d+)?(:c\d+([.,]c\d+)*)?$/.test(label))
    throw new CriError('invalidArgument', `"${label}" is no SELinux label`);
  return { process: label, files: `${user}:object_r:container_file_t:${level}` };
}
