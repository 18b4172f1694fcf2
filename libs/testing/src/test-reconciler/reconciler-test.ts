import type { FaultId, FaultSpelling } from '@orrery/chaos';
import type { ApiClient } from '@orrery/client';
import type { Operator, ReconcilerSource } from '@orrery/operator';
import type { Injection } from '@orrery/operator/nest';
import type { TestCluster } from '../test-cluster.ts';
import type { TestClusterOptions } from '../test-cluster-options.ts';

/** A fault as results name it. Options take all its names in the fault catalogue. */
export type Fault = FaultId<'testReconciler'>;

/** Something that a user does, and what has to come of it. Both get the API with all rights, and the trial's cluster for `apply`, `logs` and the like. */
export interface Step {
  /** For the story: `scale up`. */
  readonly name: string;
  /** Where it throws because the controller is behind, it is tried once more after that has caught up. */
  act(api: ApiClient, cluster: TestCluster): unknown;
  /** Throws, or returns false, unless all is as it should be. Asked when the controller has come to rest, and again until `patience` ends. */
  check?(api: ApiClient, cluster: TestCluster): unknown;
}

/** An earlier version that each trial runs first, without faults. It has providers of its own. */
export interface ReconcilerUpgrade extends Injection {
  /** The earlier reconciler or operator. */
  readonly from: ReconcilerSource | Operator;
  /** What users do while it runs. */
  readonly steps: readonly Step[];
  /** The check of the step "upgrade", which applies the new manifests and replaces the process, with faults. */
  check(api: ApiClient, cluster: TestCluster): unknown;
}

/** What `testReconciler` runs. */
export interface ReconcilerTest extends Injection {
  /** Tests an upgrade before the steps. */
  readonly upgrade?: ReconcilerUpgrade;
  /** Each trial runs them in this order. */
  readonly steps: readonly Step[];
  /** Has to hold after each write of the controller. */
  always?(api: ApiClient): unknown;
  /** Prepares the fresh cluster of each trial, and resets what the test keeps outside of it. */
  setUp?(cluster: TestCluster): unknown;
  /** Decides the cluster's ids and the mixes of faults. Default 1. */
  readonly seed?: number;
  /** Trials with a random mix of faults, after those with one kind each. Default 3. */
  readonly mixes?: number;
  /** Runs only the trial of this name, as a finding tells it. */
  readonly replay?: string;
  /** Every finding fails the test, also without this option. A fault that is named here and never strikes gets a warning. */
  readonly failOn?: readonly (FaultSpelling<'testReconciler'> | 'failing-key')[];
  /** Faults that are left out. `failing-key` lets a key still fail at the end of a trial. */
  readonly without?: readonly (FaultSpelling<'testReconciler'> | 'failing-key')[];
  /** Virtual time that a `check` may take to hold. Default `1m`. */
  readonly patience?: string | number;
  /** A finding saves the recording of its shortest trial in this directory, and names the file. Default: `ORRERY_RECORDING_DIR`, else none. */
  readonly recordingDirectory?: string;
  /** Default: a whole cluster with one node. */
  readonly cluster?: Pick<
    TestClusterOptions,
    | 'nodes'
    | 'version'
    | 'skipIdle'
    | 'services'
    | 'controllers'
    | 'settings'
    | 'moreServices'
    | 'addOns'
    | 'volumeProvisioner'
    | 'simulatedBackends'
  >;
}

/** What a test that has passed has been through. */
export interface ReconcilerReport {
  /** The name of each trial that ran. */
  readonly trials: readonly string[];
  /** How often each fault has struck. */
  readonly faults: Readonly<Partial<Record<Fault, number>>>;
  /** Names each fault of `failOn` or `replay` that never struck; also printed. */
  readonly warnings: readonly string[];
}

/** `testReconciler` has found a bug; the message is its story. */
export class ReconcilerBugError extends Error {
  override readonly name = 'ReconcilerBugError';

  constructor(
    story: string,
    /** The faults that it takes. */
    readonly faults: readonly Fault[],
    /** The options that replay it. */
    readonly replay: { readonly seed: number; readonly replay: string },
    options?: ErrorOptions,
  ) {
    super(story, options);
  }
}
