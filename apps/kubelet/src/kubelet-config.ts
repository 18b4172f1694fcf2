import type { ReleaseChoice } from '@orrery/api/objects';
import type { CriEndpoint } from '@orrery/cri';
import type { Disk, Milliseconds } from '@orrery/runtime';
import type { LocalPodAccess, RunChecks, TracingConfig } from '@orrery/service';
import type { Machine } from './node/machine.ts';
import type { NodeAssignment } from './node/node-registration.ts';
import type { ProbeNetwork } from './probes/probe-network.ts';
import type { VolumeDriver } from './volumes/volume-driver.ts';
import type { LocalPodVolumes } from './volumes/volume-plugin.ts';

/** What a launcher tells a kubelet. */
export interface KubeletConfig extends ReleaseChoice {
  readonly nodeName: string;
  readonly nodeIp: string;
  /** The second address of a node with both families. */
  readonly nodeIpv6?: string;
  /** Addresses by node name, for the `/etc/hosts` of pods on the node's network, which do not use cluster DNS. */
  readonly nodeAddresses?: Readonly<Record<string, readonly string[]>>;
  /** File that names an API server to work for over HTTPS. Default: the cluster on the bus. */
  readonly kubeconfig?: string;
  /** Upstream's `KubeletConfiguration`; docs/guides/configuration.md lists the fields that count. */
  readonly configuration?: Readonly<Record<string, unknown>>;
  /** Exports spans over OTLP. Default: none are recorded. */
  readonly tracing?: TracingConfig;
  /** A new node is tainted until a cloud controller manager has initialized it. */
  readonly hasCloudProvider?: boolean;
  /** File of the node's network namespace, where the kubelet listens. Default: that of this process. */
  readonly networkNamespace?: string;
  /** All probes connect from `networkNamespace`, at the cost of a process each. Default: only those of loopback addresses. */
  readonly probesFromNode?: boolean;
  /** Connects API servers with `dialsThroughKubelets` to the node's pods, which must be real. Default false. */
  readonly tunnelsToPods?: boolean;
  /** The cgroup below which the node's pods are. Default `/orrery`. */
  readonly cgroupRoot?: string;
  /** Labels of the node besides the standard ones; kept up to date on an existing node. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly cri: CriEndpoint;
  /** Absolute folder for the pods' volumes. */
  readonly folder: string;
  /** Rooted at `podLogsFolder`. */
  readonly podLogs: Disk;
  /** Absolute; the runtime writes containers' logs there. */
  readonly podLogsFolder: string;
  /** Absolute; holds the logs of Orrery's services, for `kubectl logs` of their mirror pods. */
  readonly serviceLogsFolder?: string;
  readonly volumes: VolumeDriver;
  /** On a node whose pods may run local binaries. */
  readonly localPods?: LocalPodAccess;
  readonly localVolumes?: LocalPodVolumes;
  /** Where the facts about the machine come from. Default: the machine that this runs on. */
  readonly machine?: Machine;
  /** How probes and hooks reach pods. Default: the machine's network. */
  readonly probeNetwork?: ProbeNetwork;
  /** A simulated Job, hook or operator that does not really run gets a warning (`warn`), or fails (`strict`). Default `strict`. */
  readonly runChecks?: RunChecks;
  /** Simulated pods continue after a restart of their runtime, as real containers do. Default: only those with `restartPolicy: Never`. */
  readonly podsOutliveRuntime?: boolean;
  /** For the first registration of a node in a new fleet. */
  readonly assignment?: NodeAssignment | undefined;
  /** The kubelet's API for logs, exec, attach and port-forward; without it nothing listens. */
  readonly https?: KubeletHttpsConfig;
  /** Stands in for the machine's own, resource by resource: cpu, memory, pods, ephemeral-storage. */
  readonly capacity?: Readonly<Record<string, string>>;
  /** DNS servers of pods with policy ClusterFirst. Default none: such pods get the machine's. */
  readonly clusterDns?: readonly string[];
  /** Default `cluster.local`. */
  readonly clusterDomain?: string;
  /** Default 10,000. */
  readonly nodeStatusIntervalMs?: Milliseconds;
  /** Default 10,000. */
  readonly leaseIntervalMs?: Milliseconds;
}

/** All PEM. Certificates of `clientCertificateAuthority` name the users of clients. */
export interface KubeletHttpsConfig {
  /** One address, or several with commas between them. */
  readonly bindAddress: string;
  /** 0: a free one, which the node object then tells. */
  readonly port: number;
  readonly certificate: string;
  readonly key: string;
  readonly clientCertificateAuthority: string;
}
