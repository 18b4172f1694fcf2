/** What a container of the driver's image needs beyond Docker's defaults. SECURITY.md says what this allows. */
export const containerPrivileges: {
  readonly capabilities: readonly string[];
  /** A cluster starts without them. An engine that itself lacks one rejects the container. */
  readonly optionalCapabilities: readonly string[];
  readonly securityOptions: readonly string[];
  readonly deviceCgroupRules: readonly string[];
} = {
  capabilities: [
    // Mounts, namespaces and cgroups.
    'SYS_ADMIN',
    // Bridges, routes and iptables.
    'NET_ADMIN',
    // Entering the namespaces of a pod's process that runs as another user.
    'SYS_PTRACE',
    // Pods can add only the capabilities that their node has. Databases and agents commonly add these.
    'DAC_READ_SEARCH',
    'IPC_LOCK',
    'SYS_NICE',
    // Every pod has these. They are among Docker's defaults, but not among Podman's.
    'AUDIT_WRITE',
    'MKNOD',
    'NET_RAW',
    'SYS_CHROOT',
  ],
  optionalCapabilities: [
    // OOM scores below the container's, higher resource limits in pods, and growing a mounted volume.
    'SYS_RESOURCE',
  ],
  securityOptions: [
    // Docker's default profile denies pivot_root and keyctl, which runc calls.
    'seccomp=unconfined',
    // Docker's default profile denies every mount.
    'apparmor=unconfined',
    // The same for an engine with SELinux.
    'label=disable',
  ],
  deviceCgroupRules: [
    // /dev/loop-control and the loop devices, for block volumes and volumes with an enforced size.
    'c 10:237 rwm',
    'b 7:* rwm',
    // /dev/net/tun. runc allows it to each pod, which fails on cgroup v1 where the engine has not allowed it to the node.
    'c 10:200 rwm',
  ],
};
