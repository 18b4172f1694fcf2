export { adjustableClock, type ClusterClock } from './cluster/cluster-clock.ts';
export type { ControlledCluster, ServicePortName } from './cluster/controlled-cluster.ts';
export { someOf } from './cluster/some-of.ts';
export type { CopyOperation, VolumeData } from './cluster/volume-data.ts';
export { ClusterControl, type SettleOptions } from './cluster-control.ts';
export { serveControl } from './control-server.ts';
export type { RestoreOutcome } from './snapshot/await-restored.ts';
export { podsOf } from './snapshot/pods-of.ts';
export { interruptedRestore, restoreIntentFile } from './snapshot/restore-intent.ts';
export {
  decodeSnapshot,
  encodeSnapshot,
  isSealed,
  openSnapshot,
  type Snapshot,
  SnapshotError,
  type SnapshotVault,
  sealSnapshot,
} from './snapshot/snapshot-file.ts';
export { SnapshotStore, temporarySnapshotSuffix } from './snapshot/snapshot-store.ts';
