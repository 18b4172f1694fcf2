import type { Bus, Subjects } from '@orrery/bus';
import type { Chaos } from '@orrery/chaos';
import type { ProblemReport } from '@orrery/diagnosis';
import type { OperationLog } from '@orrery/history';
import type { statev1 } from '@orrery/proto';
import type { Disk, Host, Milliseconds } from '@orrery/runtime';
import type { SnapshotVault } from '../snapshot/snapshot-file.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { VolumeData } from './volume-data.ts';

/** One instance of a service. */
export interface ControlledUnit {
  /** `kubelet-node-1`. */
  readonly unit: string;
  readonly service: string;
  /** `apiserver-1`, or a node's name. */
  readonly instance: string;
  /** It restarts with each restore, as the built-in controllers do. */
  readonly restartsOnRestore?: boolean;
  /** It routes pods' traffic, and handles the order `catchUp`. */
  readonly carriesTraffic?: boolean;
  /** Of a node's service: `simulated` says that its pods are. */
  readonly settings?: unknown;
}

/** A port of a Service, as a user names it. */
export interface ServicePortName {
  readonly service: string;
  /** Default `default`. */
  readonly namespace?: string | undefined;
  /** Its name or number. Default: the Service's only TCP port. */
  readonly port?: string | undefined;
}

/** A cluster as its launcher, or the test that owns it, can handle it. */
export interface ControlledCluster {
  readonly host: Host;
  /** Of the NATS user `orrery`. */
  readonly bus: Bus;
  readonly subjects: Subjects;
  /** The clock, or why there is none to adjust. */
  readonly clock: ClusterClock | string;
  /** Absent where the cluster names none. */
  readonly kubernetesVersion?: string | undefined;
  /** Absent where nothing records the history. */
  readonly operations?: OperationLog | undefined;
  /** Holds the saved snapshots, and the one that is being restored. */
  readonly disk: Disk;
  /** Encrypts the snapshots on `disk`. Absent where storage encrypts nothing, or `disk` is in memory. */
  readonly vault?: SnapshotVault | undefined;
  /** Stores the clock for the next start, as it will be after an advance by `ahead`. Throws `DiskFullError`. */
  saveClock?(ahead?: Milliseconds): Promise<void>;
  /** Stores the clock if it can. Called after changes that leave it no further ahead than it was stored, or barely. */
  clockChanged?(): Promise<void>;
  /** What a snapshot leaves out, although a user may expect it there. */
  snapshotWarnings?(snapshot?: statev1.Snapshot): string[];
  /** What a restore of the snapshot repeats. */
  snapshotNotices?(snapshot: statev1.Snapshot): string[];
  /** Absent where volumes cannot be saved. */
  readonly volumes?: VolumeData | undefined;
  /** The `HOST:PORT` at which the host reaches a Service. Throws `ApiError`. Absent where pods are simulated. */
  readonly addressOf?: ((port: ServicePortName) => Promise<string>) | undefined;
  /** Whether a container of this image runs a real process. */
  runsProcess(image: string): boolean;
  /** Pods that run a local binary. Their kubelets start them anew after a restore. */
  readonly localPods?: { readonly hasProcesses: boolean; terminateProcesses(): Promise<void> };
  /** Waits for so much real time. */
  wait(duration: Milliseconds, signal: AbortSignal): Promise<void>;
  units(): readonly ControlledUnit[];
  isRunning(unit: string): boolean | Promise<boolean>;
  /** One line for each service that is unhealthy, with its reason. */
  problems(): Promise<string[]>;
  /** What is wrong with its objects. Default: in all namespaces. */
  diagnose(namespace?: string): Promise<ProblemReport>;
  stop(unit: string): Promise<void>;
  start(unit: string): Promise<void>;
  diskOf(unit: string): Disk;
  chaos(): Promise<Chaos>;
}
