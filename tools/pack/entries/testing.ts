/** A cluster inside a test, a cluster with real containers, `testReconciler` and `simulateCluster`. */

export {
  type ActionContext,
  ClusterBugError,
  type ClusterObjects,
  type ClusterSimulation,
  type ObjectChange,
  type SimulatedRun,
  type SimulationStep,
  simulateCluster,
} from '@orrery/sim/simulation';
export {
  type ActiveFault,
  type AddressOptions,
  type ApplyOptions,
  type Cause,
  type ChaosFault,
  type ClusterDiffOptions,
  type ClusterFetch,
  ClusterSnapshot,
  type ClusterSpec,
  type ClusterWhyOptions,
  ConditionNotMetError,
  type Dashboard,
  type DashboardOptions,
  type Diagnosis,
  type Diff,
  type ExperimentResult,
  type ExperimentSpec,
  type FakeTimers,
  type Fault,
  type FaultRound,
  type FieldChange,
  freePort,
  HistoryError,
  ImportError,
  type ImportOptions,
  type InjectedFault,
  type LogsOptions,
  ManifestError,
  type Manifests,
  type ObjectDiff,
  type ObjectReport,
  type Operation,
  type PastCluster,
  type Printable,
  type Probe,
  type Problem,
  type ProblemReport,
  type RawAnswer,
  RawApi,
  type RawRequestOptions,
  RealCluster,
  type RealClusterOptions,
  ReconcilerBugError,
  type ReconcilerFactory,
  type ReconcilerReport,
  type ReconcilerTest,
  type ReconcilerUpgrade,
  type Settle,
  type SimulationRule,
  SnapshotError,
  type Step,
  startCluster,
  startRealCluster,
  type TestChaos,
  type TestClock,
  TestCluster,
  type TestClusterOptions,
  type TestConnection,
  type TestServiceName,
  type TestSettings,
  testClusterName,
  testReconciler,
  type WaitOptions,
  type When,
  type Why,
  type WhyStep,
  workerCluster,
} from '@orrery/testing';

// Exported for programs that import them already.

export type { TestLogQuery } from '@orrery/testing';
export {
  /** @deprecated Internal to Orrery. */
  EtcdCluster,
  /** @deprecated Internal to Orrery. */
  type EtcdClusterOptions,
  /** @deprecated Internal to Orrery. */
  type EtcdData,
  /** @deprecated Internal to Orrery. */
  FaultyLink,
  /** @deprecated Internal to Orrery. */
  FaultyProcess,
  /** @deprecated Internal to Orrery. */
  type FaultyProcessOptions,
  /** @deprecated Internal to Orrery. */
  type TestClusterParts,
  /** @deprecated Internal to Orrery. */
  testStorage,
} from '@orrery/testing';
