import type { Container, Pod } from '@orrery/api/objects';
import { namespaceModes, seccompProfileTypes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';

const maskedPaths = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
const readonlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

export function sandboxSecurity(pod: Pod): cri.LinuxSandboxSecurityContext {
  const { securityContext: context, containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  return {
    namespaceOptions: namespaceOptions(pod),
    selinuxOptions: selinux(context?.seLinuxOptions),
    runAsUser: int64(context?.runAsUser),
    runAsGroup: int64(context?.runAsGroup),
    readonlyRootfs: false,
    supplementalGroups: supplementalGroups(pod),
    supplementalGroupsPolicy: context?.supplementalGroupsPolicy === 'Strict' ? 1 : 0,
    privileged: [...containers, ...initContainers, ...ephemeralContainers].some(
      (container) => container.securityContext?.privileged === true,
    ),
    seccomp: securityProfile({ type: 'RuntimeDefault' }),
    apparmor: undefined,
    seccompProfilePath: '',
  };
}

/**
 * A container's own security context over the pod's. Without a seccomp profile the node decides.
 * `targetId`: the container whose processes this one sees, where it would otherwise see only its own.
 */
export function containerSecurity(
  pod: Pod,
  container: Container,
  targetId?: string,
): cri.LinuxContainerSecurityContext {
  const ofPod = pod.spec.securityContext;
  const own = container.securityContext;
  const privileged = own?.privileged === true;
  const unmasked = privileged || own?.procMount === 'Unmasked';
  return {
    capabilities: {
      addCapabilities: own?.capabilities?.add ?? [],
      dropCapabilities: own?.capabilities?.drop ?? [],
      addAmbientCapabilities: [],
    },
    privileged,
    namespaceOptions: withTarget(namespaceOptions(pod), targetId),
    selinuxOptions: selinux(own?.seLinuxOptions ?? ofPod?.seLinuxOptions),
    runAsUser: int64(own?.runAsUser ?? ofPod?.runAsUser),
    runAsGroup: int64(own?.runAsGroup ?? ofPod?.runAsGroup),
    runAsUsername: '',
    readonlyRootfs: own?.readOnlyRootFilesystem === true,
    supplementalGroups: supplementalGroups(pod),
    supplementalGroupsPolicy: ofPod?.supplementalGroupsPolicy === 'Strict' ? 1 : 0,
    noNewPrivs: own?.allowPrivilegeEscalation === false,
    maskedPaths: unmasked ? [] : maskedPaths,
    readonlyPaths: unmasked ? [] : readonlyPaths,
    seccomp: securityProfile(own?.seccompProfile ?? ofPod?.seccompProfile),
    apparmor: securityProfile(own?.appArmorProfile ?? annotatedAppArmor(pod, container) ?? ofPod?.appArmorProfile),
    apparmorProfile: '',
    seccompProfilePath: '',
  };
}

/** Why the container must not run as the user it would get; undefined where it may. `imageUser`: uid or name from the image. */
export function nonRootProblem(
  pod: Pod,
  container: Container,
  imageUid: bigint | undefined,
  imageUser: string,
): string | undefined {
  const mustNotBeRoot = container.securityContext?.runAsNonRoot ?? pod.spec.securityContext?.runAsNonRoot ?? false;
  if (!mustNotBeRoot) return undefined;
  const chosen = container.securityContext?.runAsUser ?? pod.spec.securityContext?.runAsUser;
  const where = `(pod: "${pod.metadata.name}_${pod.metadata.namespace ?? ''}(${pod.metadata.uid})", container: ${container.name})`;
  if (chosen !== undefined) {
    return chosen === 0 ? `container's runAsUser breaks non-root policy ${where}` : undefined;
  }
  if (imageUid === undefined && imageUser !== '') {
    return `container has runAsNonRoot and image has non-numeric user (${imageUser}), cannot verify user is non-root ${where}`;
  }
  if (!imageUid) return `container has runAsNonRoot and image will run as root ${where}`;
  return undefined;
}

function namespaceOptions({ spec }: Pod): cri.NamespaceOption {
  const containerPid = spec.shareProcessNamespace ? namespaceModes.pod : namespaceModes.container;
  return {
    network: spec.hostNetwork ? namespaceModes.node : namespaceModes.pod,
    pid: spec.hostPID ? namespaceModes.node : containerPid,
    ipc: spec.hostIPC ? namespaceModes.node : namespaceModes.pod,
    targetId: '',
    // The node adds the ids.
    usernsOptions: spec.hostUsers === false ? { mode: namespaceModes.pod, uids: [], gids: [] } : undefined,
  };
}

function withTarget(options: cri.NamespaceOption, targetId: string | undefined): cri.NamespaceOption {
  if (targetId === undefined || Number(options.pid) !== namespaceModes.container) return options;
  return { ...options, pid: namespaceModes.target, targetId };
}

function supplementalGroups({ spec }: Pod): bigint[] {
  const groups = [...(spec.securityContext?.supplementalGroups ?? [])];
  if (spec.securityContext?.fsGroup !== undefined) groups.push(spec.securityContext.fsGroup);
  return groups.map((group) => BigInt(group));
}

function selinux(
  options: Partial<Record<keyof cri.SELinuxOption, string | undefined>> | undefined,
): cri.SELinuxOption | undefined {
  const { user = '', role = '', type = '', level = '' } = options ?? {};
  return options && { user, role, type, level };
}

/** The older way to name a profile. */
function annotatedAppArmor({ metadata }: Pod, { name }: Container) {
  const text = metadata.annotations?.[`container.apparmor.security.beta.kubernetes.io/${name}`];
  if (text?.startsWith('localhost/')) return { type: 'Localhost', localhostProfile: text.slice('localhost/'.length) };
  return text ? { type: text === 'unconfined' ? 'Unconfined' : 'RuntimeDefault' } : undefined;
}

function securityProfile(
  profile: { type: string; localhostProfile?: string } | undefined,
): cri.SecurityProfile | undefined {
  switch (profile?.type) {
    case undefined:
      return undefined;
    case 'RuntimeDefault':
      return { profileType: seccompProfileTypes.runtimeDefault, localhostRef: '' };
    case 'Localhost':
      return { profileType: seccompProfileTypes.localhost, localhostRef: profile.localhostProfile ?? '' };
    default:
      return { profileType: seccompProfileTypes.unconfined, localhostRef: '' };
  }
}

function int64(value: number | undefined): cri.Int64Value | undefined {
  return value === undefined ? undefined : { value: BigInt(value) };
}
