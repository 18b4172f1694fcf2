import type { Bus, Subjects } from '@orrery/bus';
import type { Chaos } from '@orrery/chaos';
import type { Disk, Host, Milliseconds } from '@orrery/runtime';
import type { ClusterClock } from './cluster-clock.ts';

/** One instance of a service. */
export interface ControlledUnit {
  /** `kubelet-node-1`. */
  readonly unit: string;
  readonly service: string;
  /** `apiserver-1`, or a node's name. */
  readonly instance: string;
}

/** A cluster as its launcher, or the test that owns it, can handle it. */
export interface ControlledCluster {
  readonly host: Pick<Host, 'clock' | 'timers' | 'ids' | 'logger'>;
  /** Of the NATS user `orrery`. */
  readonly bus: Bus;
  readonly subjects: Subjects;
  /** The clock, or why there is none to adjust. */
  readonly clock: ClusterClock | string;
  /** Absent where the cluster names none. */
  readonly kubernetesVersion?: string | undefined;
  /** Holds the saved snapshots. */
  readonly disk: Disk;
  /** Called after each change of the clock. */
  clockChanged?(): Promise<void>;
  /** Waits for so much real time. */
  wait(duration: Milliseconds, signal: AbortSignal): Promise<void>;
  /** Lets so much of the cluster's time pass, unless its clock is paused. Default: by the clock, or else by `wait`. */
  letTimePass?(duration: Milliseconds): Promise<void>;
  units(): readonly ControlledUnit[];
  isRunning(unit: string): boolean | Promise<boolean>;
  stop(unit: string): Promise<void>;
  start(unit: string): Promise<void>;
  diskOf(unit: string): Disk;
  chaos(): Promise<Chaos>;
}
