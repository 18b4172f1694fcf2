import { defaultRelease, type Pod } from '@orrery/api/objects';

/** Settings that cannot harm the node or another pod. */
const safeSysctls = [
  'kernel.shm_rmid_forced',
  ...['local_port_range', 'local_reserved_ports', 'unprivileged_port_start'].map((name) => `net.ipv4.ip_${name}`),
  'net.ipv4.ping_group_range',
  ...['fin_timeout', 'keepalive_intvl', 'keepalive_probes', 'keepalive_time', 'rmem', 'syncookies', 'wmem'].map(
    (name) => `net.ipv4.tcp_${name}`,
  ),
];
const tcpSendSysctls = ['net.ipv4.tcp_notsent_lowat', 'net.ipv4.tcp_slow_start_after_idle'];

/** A name may be written as its path: `net/ipv4/conf/eth0.1/rp_filter` is `net.ipv4.conf.eth0/1.rp_filter`. */
export function dottedSysctl(name: string): string {
  return /^[^.]*\//.test(name) ? name.replace(/[./]/g, (separator) => (separator === '.' ? '/' : '.')) : name;
}

/** The kind of namespace that has its own copy of a setting; undefined where the machine has only one. */
export function sysctlNamespace(name: string): 'Net' | 'IPC' | undefined {
  const dotted = dottedSysctl(name);
  if (dotted.startsWith('net.')) return 'Net';
  return /^(kernel\.(sem$|shm|msg)|fs\.mqueue\.)/.test(dotted) ? 'IPC' : undefined;
}

/** Why the pod may not have its sysctls; undefined where it may. */
export function sysctlProblem(
  { spec }: Pod,
  allowedUnsafe: readonly string[],
  release = defaultRelease,
): string | undefined {
  const safe = release.has('tcpSendSysctlsAreSafe') ? [...safeSysctls, ...tcpSendSysctls] : safeSysctls;
  for (const sysctl of spec.securityContext?.sysctls ?? []) {
    const name = dottedSysctl(sysctl.name);
    const covers = (pattern: string) =>
      pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
    if (![...safe, ...allowedUnsafe.map(dottedSysctl)].some(covers)) return `"${name}" not allowlisted`;
    const namespace = sysctlNamespace(name);
    if (namespace === 'Net' ? spec.hostNetwork : spec.hostIPC)
      return `"${name}" not allowed with host ${namespace} enabled`;
  }
  return undefined;
}
