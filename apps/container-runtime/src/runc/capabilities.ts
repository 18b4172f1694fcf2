import { CriError } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { containerHostSocket } from '@orrery/runtime';

/** By their numbers in the kernel, without `CAP_`. */
export const capabilities = [
  'CHOWN',
  'DAC_OVERRIDE',
  'DAC_READ_SEARCH',
  'FOWNER',
  'FSETID',
  'KILL',
  'SETGID',
  'SETUID',
  'SETPCAP',
  'LINUX_IMMUTABLE',
  'NET_BIND_SERVICE',
  'NET_BROADCAST',
  'NET_ADMIN',
  'NET_RAW',
  'IPC_LOCK',
  'IPC_OWNER',
  'SYS_MODULE',
  'SYS_RAWIO',
  'SYS_CHROOT',
  'SYS_PTRACE',
  'SYS_PACCT',
  'SYS_ADMIN',
  'SYS_BOOT',
  'SYS_NICE',
  'SYS_RESOURCE',
  'SYS_TIME',
  'SYS_TTY_CONFIG',
  'MKNOD',
  'LEASE',
  'AUDIT_WRITE',
  'AUDIT_CONTROL',
  'SETFCAP',
  'MAC_OVERRIDE',
  'MAC_ADMIN',
  'SYSLOG',
  'WAKE_ALARM',
  'BLOCK_SUSPEND',
  'AUDIT_READ',
  'PERFMON',
  'BPF',
  'CHECKPOINT_RESTORE',
] as const;

/** As containerd gives them to a container that asks for nothing. */
const defaults = [
  'CHOWN',
  'DAC_OVERRIDE',
  'FSETID',
  'FOWNER',
  'MKNOD',
  'NET_RAW',
  'SETGID',
  'SETUID',
  'SETFCAP',
  'SETPCAP',
  'NET_BIND_SERVICE',
  'SYS_CHROOT',
  'KILL',
  'AUDIT_WRITE',
];

/**
 * What a container may do, of what the machine allows (`available`): a privileged one all of it, the others what they ask for. Throws
 * where a container asks by name for what the machine does not have.
 */
export function containerCapabilities(
  security: cri.LinuxContainerSecurityContext | undefined,
  available: readonly string[],
): string[] {
  if (security?.privileged) return available.map((name) => `CAP_${name}`);
  const { addCapabilities = [], dropCapabilities = [] } = security?.capabilities ?? {};
  const bare = (names: readonly string[]) => names.map((name) => name.toUpperCase().replace(/^CAP_/, ''));
  const add = bare(addCapabilities);
  const drop = bare(dropCapabilities);
  const missing = add.filter((name) => name !== 'ALL' && !available.includes(name));
  if (missing.length > 0) throw new CriError('unknown', missingText(missing));
  const first = drop.includes('ALL') ? [] : add.includes('ALL') ? available : defaults;
  const names = new Set(first.filter((name) => available.includes(name)));
  for (const name of add) if (name !== 'ALL') names.add(name);
  for (const name of drop) names.delete(name);
  return [...names].map((name) => `CAP_${name}`);
}

function missingText(missing: readonly string[]): string {
  const problem = `capabilities that the container adds are not to be had here: ${missing.join(', ')}`;
  const exist = missing.every((name) => capabilities.some((known) => known === name));
  if (!exist || containerHostSocket() === undefined) return problem;
  return `${problem}; add them to driverCapabilities in the cluster's specification, or to --driver-capabilities of orrery up, and restart the cluster`;
}
