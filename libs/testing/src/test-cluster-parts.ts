import type { Bus } from '@orrery/bus';
import type { ClusterCertificates, ServicePlan } from '@orrery/cluster';
import type { Retention } from '@orrery/history';
import type { AdjustableTime, MemoryDisk, Milliseconds, StreamingProcesses, VirtualTime } from '@orrery/runtime';
import type { ImageMapping, RunMode } from '@orrery/service';
import type { KeepMode } from './cluster-keeper.driver.ts';
import type { EtcdCluster } from './etcd-cluster.driver.ts';
import type { TestBroker } from './test-broker.driver.ts';
import type { TestCluster } from './test-cluster.ts';
import type { TestClusterOptions } from './test-cluster-options.ts';

/** Nodes with real containers, for one cluster at a time. The caller has prepared their network, in namespaces of its own. */
export interface RealNodes {
  /** As a data directory. */
  readonly root: string;
  /** Starts runc, iptables and the like. */
  readonly processes: StreamingProcesses;
}

/** What `startCluster` assembles a cluster from. */
export interface TestClusterParts {
  readonly plans: readonly ServicePlan[];
  /** The settings of a recorder that starts on first use. */
  readonly recorder?: Partial<Retention>;
  /** Where failures save the recording. */
  readonly recordingDirectory?: string | undefined;
  readonly certificates: ClusterCertificates;
  readonly seed: number;
  /** `undefined`: real time. */
  readonly time: VirtualTime | undefined;
  /** The services' clock in real time. Default: a new one. */
  readonly realTime?: AdjustableTime | undefined;
  /** What it was started with. */
  readonly options?: TestClusterOptions;
  readonly startAnother?: (options: TestClusterOptions) => Promise<TestCluster>;
  /** The default timeout of waits; in virtual time also that of a start. */
  readonly patience: string | Milliseconds;
  /** When the cluster stays open for kubectl. Default: never. */
  readonly keep?: KeepMode;
  /** In place of the option `run`: mappings and a mode that the caller has checked, and a directory that `close` removes. */
  readonly localPods?:
    | { readonly mappings: readonly ImageMapping[]; readonly mode: RunMode; readonly directory: string }
    | undefined;
  /** Default: the nodes are simulated. */
  readonly realNodes?: RealNodes | undefined;
  /** YAML, where the API has an HTTPS port. */
  readonly kubeconfig: string | undefined;
  /** Of each API server; empty: none listens. */
  readonly apiPorts: readonly number[];
  /** What services find on their disks, by unit. */
  readonly disks: ReadonlyMap<string, MemoryDisk>;
  readonly broker: TestBroker;
  /** Keeps the objects instead of storage members; closed with the cluster. */
  readonly etcd: EtcdCluster | undefined;
  /** The test's own connection. */
  readonly bus: Bus;
}
