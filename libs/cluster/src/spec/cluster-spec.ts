/** The `apiVersion` and `kind` with which a specification is written. */
export const specHeader = { apiVersion: 'orrery.dev/v1', kind: 'Cluster' } as const;

/** Those that a user's file can have. They mean the same. */
export const specApiVersions = [specHeader.apiVersion, 'orrery.dev/v1alpha1'] as const;

/** The path of a YAML or JSON file, or the document itself. */
export type ConfigFile = string | Readonly<Record<string, unknown>>;

/** The path of a file in another format, or its text. */
export type TextFile = string | { readonly text: string };

/** What a cluster is, however it is started. Each field has a flag of `orrery up`, and takes that flag's default where it is left out. */
export interface ClusterSpec {
  /** Such as `1.35`. Default: `1.38`. */
  readonly kubernetesVersion?: string;
  /** As upstream's `--feature-gates`. */
  readonly featureGates?: Readonly<Record<string, boolean>>;
  /** `auto`: NATS where nats-server is installed, else the in-memory bus. */
  readonly bus?: 'auto' | 'nats' | 'memory';
  /** The user's own NATS. Default: the launcher runs nats-server. */
  readonly natsUrl?: string;
  /** `ha`: three NATS servers, storage members and API servers, two controller managers and schedulers. */
  readonly topology?: 'single' | 'ha';
  /** Each service runs in its own process. */
  readonly processes?: boolean;
  /** With `processes`. `shared`, the default: the services of all simulated nodes share one process. */
  readonly nodeProcesses?: 'separate' | 'shared';
  /** With separate processes, the launcher restarts one that has not responded for so long, unless this is `off`. Default: `30s`. */
  readonly restartUnresponsive?: string;
  /** `auto`: real containers where the host allows them, else simulated pods. */
  readonly containers?: 'auto' | 'runc' | 'simulated';
  /** Whether the webhooks and APIServices of simulated pods allow everything, or fail. With `auto`, only admission webhooks fail. */
  readonly simulatedBackends?: 'auto' | 'healthy' | 'unreachable';
  /** Restates the default: as upstream, a PVC without a class gets the default class. */
  readonly classlessVolumes?: 'ignored';
  /** A simulated Job, Helm test or operator fails where it would pass without running. Default: `true`. */
  readonly runStrict?: boolean;
  /** Serves the clock, snapshots and faults. Default: `true`, unless with `nodeIps`. */
  readonly controlApi?: boolean;
  /** Where a new cluster's clock begins, in RFC 3339. */
  readonly startTime?: string;
  /** The number of nodes. */
  readonly nodes?: number;
  /** The names of the first nodes; the others are `node-N`. */
  readonly nodeNames?: readonly string[];
  /** The API server's port; 0: a free one. */
  readonly port?: number;
  /** As upstream's `--controllers`: `*`, `NAME` and `-NAME`. */
  readonly controllers?: readonly string[];
  /** How many terminated pods are kept; 0: all. */
  readonly terminatedPodGcThreshold?: number;
  /** The number of Raft members: 1, 3 or 5. */
  readonly storageReplicas?: number;
  /** `etcd://…`: etcd stores the objects, and no storage service runs. */
  readonly storage?: string;
  /** Disk space for recorded history, such as `512Mi`. */
  readonly historySize?: string;
  /** How long history is kept, such as `24h`. */
  readonly historyAge?: string;
  /** The URL of an Elasticsearch or OpenSearch server for logs. */
  readonly logElasticsearch?: string;
  /** The URL of an OTLP/HTTP receiver for logs. */
  readonly logOtlp?: string;
  /** The URL of a Loki server for logs. */
  readonly logLoki?: string;
  /** Log destinations with their credentials, and the buffer size. */
  readonly logConfig?: ConfigFile;
  /** Storage serves the etcd API on loopback: the first member on this port, the others on the next ones. */
  readonly etcdPort?: number;
  /** The dashboard's port; 0: a free one. */
  readonly dashboardPort?: number;
  /** Where the controller manager serves metrics and health; 0: nowhere. */
  readonly controllerManagerPort?: number;
  /** Where the scheduler serves metrics and health; 0: nowhere. */
  readonly schedulerPort?: number;
  /** DNS server addresses for pods, in place of cluster DNS. */
  readonly clusterDns?: readonly string[];
  /** Ports of the host that lead to nodes: `[NODE=][ADDRESS:]HOST_PORT:NODE_PORT[/udp]`. */
  readonly publish?: readonly string[];
  /** Where hostPath volumes find paths of the host: `[NODE=]/HOST_PATH:/NODE_PATH[:ro]`. */
  readonly nodeMounts?: readonly string[];
  /** With `--driver docker`: more Linux capabilities for the cluster's container, such as `SYS_TIME`, which pods can then add. */
  readonly driverCapabilities?: readonly string[];
  /** `node`, the default: each node has its own hostPaths, which are deleted with the cluster. `host`: they are the host's files. */
  readonly hostPaths?: 'host' | 'node';
  /** The name of the kind cluster whose provider IDs and local-path provisioner this one has. */
  readonly likeKind?: string;
  /** Nodes, pods and Services have IPv6 addresses too. */
  readonly dualStack?: boolean;
  /** The CRI socket of an external runtime, which the only node uses. */
  readonly runtimeSocket?: string;
  /** `none`: the user installs a CNI plugin. */
  readonly cni?: 'orrery' | 'none';
  /** This host's addresses, IPv4 first. With them, other hosts can join. */
  readonly nodeIps?: readonly string[];
  /** More DNS names and addresses for the API server's certificate, such as a load balancer's. */
  readonly tlsSans?: readonly string[];
  /** With `nodeIps`: unused addresses of the hosts' network, for Ingresses and LoadBalancer Services. */
  readonly loadBalancerCidr?: string;
  /** With `loadBalancerCidr`: nodes keep announcing its addresses while they reach fewer than half of the servers. Default: `true`. */
  readonly announceWithoutQuorum?: boolean;
  /** With `nodeIps`. `tunneled`, the default: pod traffic goes through VXLAN also within a subnet, as most clouds need. */
  readonly podTraffic?: 'routed' | 'tunneled';
  /** With `nodeIps`: the ports for cluster DNS, the metrics API and Ingress on each server, or `random`. Default: `6460-6499`. */
  readonly serverPorts?: string;
  /** kube-proxy's mode. */
  readonly proxyMode?: 'iptables' | 'nftables' | 'ipvs' | 'userspace';
  /** The URL of an HTTP cloud provider, or `none`. */
  readonly cloudProvider?: string;
  /** A `KubeletConfiguration` for all nodes. */
  readonly kubeletConfig?: ConfigFile;
  /** Paths of modules that export a service of the user's. */
  readonly userServices?: readonly string[];
  /** Services (`kube-proxy`) and instances (`kubelet-node-2`) that do not run. */
  readonly without?: readonly string[];
  /** As upstream's `--runtime-config`: `api/beta=true`. */
  readonly runtimeConfig?: readonly string[];
  /** Admission plugins that run in addition to the defaults. */
  readonly enableAdmissionPlugins?: readonly string[];
  /** Default admission plugins that do not run. */
  readonly disableAdmissionPlugins?: readonly string[];
  /** An `AdmissionConfiguration`. */
  readonly admissionControlConfigFile?: ConfigFile;
  /** An `AuthenticationConfiguration`. */
  readonly authenticationConfig?: ConfigFile;
  /** An `AuthorizationConfiguration`. */
  readonly authorizationConfig?: ConfigFile;
  /** ABAC rules, one JSON object on each line. */
  readonly authorizationPolicyFile?: TextFile;
  /** An `EncryptionConfiguration`. */
  readonly encryptionProviderConfig?: ConfigFile;
  /** Static tokens, as CSV. */
  readonly tokenAuthFile?: TextFile;
  /** A `TracingConfiguration`. */
  readonly tracingConfigFile?: ConfigFile;
  /** An audit `Policy`. */
  readonly auditPolicy?: ConfigFile;
  /** The URL of an OTLP receiver for traces. */
  readonly otlpEndpoint?: string;
  /** A `KubeSchedulerConfiguration`. */
  readonly schedulerConfig?: ConfigFile;
  /** Scheduler plugins of the user's, as `NAME=MODULE`. */
  readonly schedulerPlugins?: readonly string[];
}

export type SpecField = keyof ClusterSpec;
