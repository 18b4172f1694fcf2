import type { CriEndpoint } from '@orrery/cri';
import type { Disk, Milliseconds, NodeRootSettings } from '@orrery/runtime';
import type { LocalPods } from './local-pods/local-pods.ts';
import type { LocalVolumes } from './local-volumes/local-volumes.ts';
import type { SimulatedNetwork } from './simulated/simulated-network.ts';
import type { RoutingWatch } from './simulated-routing/routing-watch.ts';

export interface ContainerRuntimeConfig {
  /** Where a kubelet reaches the runtime. */
  readonly endpoint: CriEndpoint;
  readonly driver: SimulatedDriverConfig | RuncDriverConfig;
  /** Where exec, attach and port-forward connections are taken; without it they are not offered. Port 0: any. */
  readonly streaming: { readonly bindAddress: string; readonly port: number } | undefined;
  readonly nodeName: string;
}

export interface SimulatedDriverConfig {
  readonly kind: 'simulated';
  /** What the node's pods get addresses from; left out, the control plane's word is waited for. */
  readonly podCidr?: string;
  /** Shared by the simulated nodes of a process and by who probes their pods; left out, the node has one of its own. */
  readonly network?: SimulatedNetwork;
  /** Without it, pods know no Service and no NetworkPolicy, and reach only those in `network`. */
  readonly clusterDomain?: string;
  /** The launcher's, for the simulated nodes in its process; left out, the node has one of its own. */
  readonly routingWatch?: RoutingWatch | undefined;
  /** Where the kubelet reads container logs; none are kept without it. Paths below `podLogsFolder` are on this disk, without that start. */
  readonly podLogs?: Disk;
  readonly podLogsFolder?: string;
  /** Where the kubelet puts volumes: what commands see of mounts. Paths below `podVolumesFolder` are on this disk, without that start. */
  readonly podVolumes?: Disk;
  readonly podVolumesFolder?: string;
  /** With both, containers of mapped images run a local binary. */
  readonly localPods?: LocalPods;
  readonly localVolumes?: LocalVolumes;
}

/** Real containers: Linux, and root of the host or of a user namespace. */
export interface RuncDriverConfig {
  readonly kind: 'runc';
  /** Absolute; images, root file systems and everything else that has to survive a restart. Not on overlayfs. */
  readonly folder: string;
  /** `runc` or `crun`, by name or absolute. */
  readonly runcPath: string;
  readonly cni: {
    readonly binFolders: readonly string[];
    readonly configFolder: string;
    /** Plugins run in this root directory, whose `/opt/cni/bin` and `/etc/cni/net.d` are searched too. Default: the host's. */
    readonly root?: NodeRootSettings;
    /** For a cluster that has stopped: a sandbox is removed even if a plugin's DEL fails or takes longer than this. */
    readonly abandonAfterMs?: Milliseconds;
  };
  /** Cgroup of sandboxes for which the kubelet names none: `/orrery`. */
  readonly cgroupParent: string;
  /** Files of the node's namespaces, which network plugins and pods with `hostNetwork` get. Default: those of this process. */
  readonly nodeNamespaces?: { readonly network: string; readonly uts: string };
  /** Image archives that need no registry. */
  readonly archivesFolder: string;
  /** Absolute; unpacked layers that the nodes of a host share. Default: the node keeps its own. */
  readonly layersFolder?: string;
  readonly registries?: RegistriesConfig;
  /** Handler of a RuntimeClass → OCI runtime, by name or absolute. */
  readonly handlers?: Readonly<Record<string, string>>;
  /** The handler of pods without a RuntimeClass. Default `runc`. */
  readonly defaultHandler?: string;
  /** Applies the `seLinuxOptions` of containers on a host with SELinux. Default false, as containerd's `enable_selinux`. */
  readonly enableSelinux?: boolean;
  /** Where specifications of the Container Device Interface lie. Default `/etc/cdi` and `/var/run/cdi`. */
  readonly cdiFolders?: readonly string[];
  /** JSON in which a user may set `registries`, `handlers`, `defaultHandler`, `cdiFolders` and `enableSelinux`. It need not exist. */
  readonly optionsFile?: string;
  /** With it, a local binary takes the place of the program of a mapped image. */
  readonly localPods?: LocalPods;
}

export interface RegistriesConfig {
  /** Registry host → base URLs to ask before it, in order. */
  readonly mirrors?: Readonly<Record<string, readonly string[]>>;
  /** Hosts (with port) that are spoken to without TLS. Loopback ones are unless they speak TLS. */
  readonly insecureHosts?: readonly string[];
  /** A pull fails when a registry has sent nothing for so long. Default 60,000. */
  readonly silenceMaxMs?: number;
}
