export type { ClusterSpec } from '@orrery/cluster';
export { SnapshotError } from '@orrery/control';
export { ImportError, type ImportOptions } from '@orrery/control/import';
export type { Diagnosis, ObjectReport, Problem, ProblemReport } from '@orrery/diagnosis';
export {
  type Cause,
  type Diff,
  type FieldChange,
  HistoryError,
  type ObjectDiff,
  type Operation,
  type When,
  type Why,
  type WhyStep,
} from '@orrery/history';
export { type LogLine, type LogPage, type LogQuery, LogQueryError, type UnavailableNode } from '@orrery/log-search';
export { ManifestError } from '@orrery/manifests';
export { ConditionNotMetError } from '@orrery/runtime';
export type { ApplyOptions, Manifests } from './apply-manifests.ts';
export { ClusterSnapshot } from './cluster-snapshot.ts';
export type { LogsOptions } from './container-logs.ts';
export * from './etcd-cluster.driver.ts';
export { FaultyProcess, type FaultyProcessOptions } from './faults/faulty-process.ts';
export * from './faulty-link.driver.ts';
export * from './free-port.driver.ts';
export type { ClusterFetch } from './other-clients/cluster-fetch.ts';
export type { FakeTimers } from './other-clients/fake-timers.driver.ts';
export { planTestCluster } from './plan-test-cluster.ts';
export * from './raw-api.ts';
export {
  type AddressOptions,
  RealCluster,
  type RealClusterOptions,
  startRealCluster,
  workerCluster,
} from './real-cluster/real-cluster.driver.ts';
export { silentClusterCertificates } from './silent-cluster-certificates.ts';
export type { SimulationRule } from './simulate.ts';
export { assembleCluster, startCluster, testStorage } from './start-cluster.ts';
export type * from './test-chaos.ts';
export type { TestClock } from './test-clock.ts';
export * from './test-cluster.ts';
export * from './test-cluster-options.ts';
export type { TestClusterParts } from './test-cluster-parts.ts';
export type { Dashboard, DashboardOptions } from './test-dashboard.ts';
export type { TestLogQuery } from './test-log-search.ts';
export type { ClusterDiffOptions, ClusterWhyOptions, PastCluster, Printable } from './test-past.ts';
export * from './test-reconciler/reconciler-test.ts';
export * from './test-reconciler/test-reconciler.ts';
export type { ReconcilerFactory } from './tested-controllers.ts';
export type { WaitOptions } from './waits/cluster-waits.ts';
