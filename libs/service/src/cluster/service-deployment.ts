import type { ReplicaLimit } from '../service-file.ts';

/** What a service needs as a workload of its own, in `orrery deployment write` and `k8s-manifests`. */
export interface ServiceDeployment {
  /** Replicas are named `NAME-1`, `NAME-2`, … for good. */
  readonly isNumbered?: boolean;
  /** The data folder outlasts a replica. */
  readonly isDurable?: boolean;
  /** Who may call it: the cluster's components, only its API servers, or anybody. With a `port`, by the name of a Service; without, at any port. */
  readonly serves?: { readonly port?: number; readonly to: 'apiserver' | 'components' | 'anybody' };
  /** It works in the network and the folder of a real node: of its own, or of the first. */
  readonly onNode?: NodeAccess;
  /** Why it must not be scaled. Left out: it may be. */
  readonly replicaLimit?: ReplicaLimit;
  /** The binaries that it starts on a real node, where busybox has none or a lesser one. */
  readonly tools?: readonly string[];
}

export interface NodeAccess {
  /** Capabilities of root beside `SYS_ADMIN`, with which it enters the node; `none`: it gives up root once it is there. */
  readonly rights: 'privileged' | 'none' | readonly string[];
  /** The node's other services must see what it mounts. */
  readonly sharesMounts?: boolean;
}

export const deployedPorts = { api: 6443, dashboard: 6480 };

export const mountTools = ['mount', 'umount', 'losetup', 'du', 'e2fsck', 'mkfs.ext4', 'resize2fs'];
export const packetFilterTools = [
  'ip',
  'iptables',
  'iptables-save',
  'iptables-restore',
  'ip6tables',
  'ip6tables-save',
  'ip6tables-restore',
];
