import type * as cri from '@orrery/proto/cri';

/** The container as containerd sees it without `enable_selinux`. Many charts render empty `seLinuxOptions`, which would confine it as `container_t`. */
export function withoutSelinuxOptions(config: cri.ContainerConfig): cri.ContainerConfig {
  const { linux } = config;
  if (!linux?.securityContext?.selinuxOptions) return config;
  return { ...config, linux: { ...linux, securityContext: { ...linux.securityContext, selinuxOptions: undefined } } };
}
