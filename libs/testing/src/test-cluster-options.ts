import type { AnyService, ClusterSpec, ServicePlan } from '@orrery/cluster';
import type { MemoryDisk, Milliseconds } from '@orrery/runtime';
import type { RunMode, SimulatedBackendMode } from '@orrery/service';
import type { ClusterSnapshot } from './cluster-snapshot.ts';

/** The name of a built-in service, such as `apiserver`, `scheduler` or `kubelet`. */
export type TestServiceName = ServicePlan['service'];

/** Settings by service; what is left out stays as the cluster has it. */
export type TestSettings = {
  readonly [Name in TestServiceName]?: Partial<Extract<ServicePlan, { readonly service: Name }>['settings']>;
};

/** The options of `startCluster`. Everything has a default: `startCluster()` is a whole cluster with one node. */
export interface TestClusterOptions {
  /** The file of `orrery up --config`, or its fields. The other options override it, and `addOns` is on by default. Default: none. */
  readonly config?: string | ClusterSpec;
  /** The Kubernetes version, from `1.33` to `1.38`. Default `1.38`. */
  readonly version?: string;
  /** As upstream's `--feature-gates`: `{ HPAScaleToZero: true }`. A gate without effect gets a process warning. */
  readonly featureGates?: Readonly<Record<string, boolean>>;
  /** Same seed, same history. Default 1. */
  readonly seed?: number;
  /**
   * `virtual`: time stands still until the test moves it (`cluster.time`), and nothing depends on the machine. `real`: time passes by itself.
   * Default `virtual`.
   */
  readonly time?: 'virtual' | 'real';
  /**
   * An advance of virtual time skips the heartbeats, probes and Lease renewals of idle periods, as one in real time always does. The cluster ends in the
   * same state, but `history()` lacks those writes. Default: every timer fires.
   */
  readonly skipIdle?: boolean;
  /** `nats`: a NATS server as a child process, with each service's own user; in real time only. Default `memory`. */
  readonly bus?: 'memory' | 'nats';
  /** Simulated nodes. Default 1; 0 for tests of controllers that need none. */
  readonly nodes?: number;
  /** Storage members. Default 1. */
  readonly storageReplicas?: 1 | 3 | 5;
  /**
   * `etcd`: objects are kept by a real etcd as a child process, and no storage member runs; also in virtual time, which waits for it. Default: what the
   * environment variable `ORRERY_TEST_STORAGE` says, else `orrery`.
   */
  readonly storage?: 'orrery' | 'etcd';
  /** API servers, which share the requests over the bus; each has an HTTPS port of its own where there are any. Default 1. */
  readonly apiServers?: number;
  /** The services that there are; for tests in which the others would be in the way. Default: all. */
  readonly services?: readonly TestServiceName[];
  /** Services of your own, beside Orrery's: each describes itself as they do. Default: none. */
  readonly moreServices?: readonly AnyService[];
  /**
   * What `orrery up` has for whole applications: the default StorageClass, addresses for load balancers and Ingresses, stubs for `simulatedBackends`, and
   * placeholders for Secrets that simulated pods would create. Default no.
   */
  readonly addOns?: boolean;
  /** The cluster has the default StorageClass, and its claims get (empty) volumes. Default: only with `addOns`. */
  readonly volumeProvisioner?: boolean;
  /**
   * Webhooks and APIServices whose pods are simulated. `healthy`: they allow everything and serve no resources. `unreachable`: calls fail. `auto`: only
   * calls to admission webhooks fail, unless their pods are allowed to be simulated. Default `unreachable`, with `addOns` `auto`.
   */
  readonly simulatedBackends?: SimulatedBackendMode;
  /**
   * Containers of these images run a local binary: `{ 'controller:latest': 'bin/manager' }`. A command is a list of words, or a string with quotes; no
   * shell runs it. Needs `time: 'real'`, and turns `https` on. Default: all pods are simulated.
   */
  readonly run?: Readonly<Record<string, string | readonly string[]>>;
  /** Environment variables for local binaries, which get none of this process's: `{ GOCOVERDIR: 'coverage' }`. Default: only the pod's. */
  readonly runEnv?: Readonly<Record<string, string>>;
  /** `namespaces`: pods with a local binary have their own mounts and IP. `plain`: they share the host's. Default `auto`: the first where the host allows it. */
  readonly runMode?: RunMode | 'auto';
  /** A simulated Job, Helm test, operator or exec fails if its program did not run. With `false` they pass, with a Warning event in a cluster
   * that has `addOns` or `run`. Default `true`. */
  readonly runStrict?: boolean;
  /** The recorder runs from the start, as `recorder-1`. Default: from the first use of the cluster's recording, or if `services` names it. */
  readonly recorder?: boolean;
  /** Each node has a log collector; `settings['log-collector']` names its destinations. Default: only if `services` names it. */
  readonly logCollector?: boolean;
  /**
   * A failed wait or experiment saves the cluster's recording in this directory, and names the file. Default: the environment variable
   * `ORRERY_RECORDING_DIR`, else nothing is saved.
   */
  readonly recordingDirectory?: string;
  /** Exports a trace of every write to this OTLP receiver: `http://localhost:4318`, `grpc://localhost:4317`. `close` sends the last spans. Default: no tracing. */
  readonly otlpEndpoint?: string;
  /** Names of the controllers that run: `*` for all, `-name` for all but one, as upstream's `--controllers`. Default `['*']`. */
  readonly controllers?: readonly string[];
  /** In virtual time, the timeout of a start and of `settle`, and the default of `waitFor` and `waitForAll`. Default `5m`. */
  readonly patience?: string | Milliseconds;
  /** Settings that shall differ from the cluster's own, for all instances of a service. */
  readonly settings?: TestSettings;
  /**
   * Opens the HTTPS ports of API and kubelets on loopback, for kubectl and other clients: real I/O, so not for repeatable histories. The API's ports are
   * free ones unless the first API server's is named. Default no.
   */
  readonly https?: boolean | { readonly apiPort: number };
  /** Begins with the objects, time and nodes of `cluster.snapshot()`, and by default with that cluster's options. Default: an empty cluster. */
  readonly from?: ClusterSnapshot;
  /** Where the clock begins, in RFC 3339. Default: 2026-01-01T00:00:00Z in virtual time, else the real time. */
  readonly startTime?: string;
  /** The disks of a cluster that was closed (`cluster.disks`), not a copy of them: this one goes on where that one ended. Take another seed. Default: empty disks. */
  readonly disks?: ReadonlyMap<string, MemoryDisk>;
}
