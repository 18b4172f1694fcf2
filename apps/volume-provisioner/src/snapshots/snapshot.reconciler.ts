import { keyOf, keyText, type ObjectKey, type PersistentVolume, type PersistentVolumeClaim } from '@orrery/api/objects';
import { type ApiClient, type Informers, isTerminating, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter, watch } from '@orrery/controller';
import { formatTime, type Milliseconds } from '@orrery/runtime';
import type { NodeDriver } from '../driver/node-driver.ts';
import { quantityOf } from '../driver/sizes.ts';
import { change } from '../object-writes.ts';
import { driverName } from '../volume-provisioner-config.ts';
import {
  contentKeyOf,
  snapshotKeyOf,
  sourceHandleOf,
  VolumeSnapshot,
  VolumeSnapshotClass,
  VolumeSnapshotContent,
} from './snapshot-kinds.ts';

const isDefault = 'snapshot.storage.kubernetes.io/is-default-class';
/** For a snapshot whose claim or class is not there yet. */
const lookAgain: Milliseconds = 5_000;

/** Gives each snapshot of a volume of this node its content, and tells it how far that is. */
@Reconciler({
  for: VolumeSnapshot,
  watches: [watch(VolumeSnapshotContent, (content) => [snapshotKeyOf(content)])],
  retryDelayMax: 30_000,
})
export class SnapshotReconciler {
  private readonly snapshots: Lister<VolumeSnapshot>;
  private readonly contents: Lister<VolumeSnapshotContent>;

  constructor(
    informers: Informers,
    private readonly claims: Lister<PersistentVolumeClaim>,
    private readonly volumes: Lister<PersistentVolume>,
    private readonly driver: NodeDriver,
  ) {
    this.snapshots = informers.for(VolumeSnapshot).lister;
    this.contents = informers.for(VolumeSnapshotContent).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const snapshot = this.snapshots.get(key);
    if (snapshot === undefined || isTerminating(snapshot)) return done();
    const content = this.contents.get(contentKeyOf(snapshot));
    if (content === undefined) return this.makeContent(api, snapshot);
    if (!this.driver.holds(sourceHandleOf(content))) return done();
    const { uid } = snapshot.metadata;
    const boundTo = content.spec.volumeSnapshotRef.uid;
    if (keyText(snapshotKeyOf(content)) !== keyText(key) || (boundTo ?? uid) !== uid) {
      return fail(api, snapshot, `VolumeSnapshotContent [${content.metadata.name}] is bound to a different snapshot`);
    }
    if (boundTo === undefined)
      await change(api, VolumeSnapshotContent, content, { spec: { volumeSnapshotRef: { uid } } });
    const { readyToUse, restoreSize = 0, creationTime = 0, error } = content.status ?? {};
    if (error?.message) return fail(api, snapshot, error.message);
    if (!readyToUse || snapshot.status?.readyToUse) return done();
    const facts = { restoreSize: quantityOf(restoreSize), creationTime: formatTime(Math.round(creationTime / 1e6)) };
    await change(api, VolumeSnapshot, snapshot, {
      status: { ...facts, readyToUse, boundVolumeSnapshotContentName: content.metadata.name, error: null },
    });
    return done();
  }

  private async makeContent(api: ApiClient, snapshot: VolumeSnapshot): Promise<Outcome> {
    const { apiVersion, kind, metadata, spec, status } = snapshot;
    const {
      source: { persistentVolumeClaimName: name },
      volumeSnapshotClassName: className,
    } = spec;
    if (name === undefined) return done();
    const claim = this.claims.get({ ...keyOf(snapshot), name });
    const volume = this.volumes.get({ namespace: '', name: claim?.spec.volumeName ?? '' });
    if (claim?.status.phase !== 'Bound' || volume === undefined) return requeueAfter(lookAgain);
    const volumeHandle = this.driver.handleOf(volume);
    if (volumeHandle === undefined) return done();
    // Another one would have the data of a later moment.
    if (status?.boundVolumeSnapshotContentName) return fail(api, snapshot, 'VolumeSnapshotContent is missing');
    const chosen = (await api.list(VolumeSnapshotClass)).items.find(
      (one) =>
        one.driver === driverName &&
        (className ? one.metadata.name === className : one.metadata.annotations?.[isDefault] === 'true'),
    );
    if (chosen === undefined)
      return fail(
        api,
        snapshot,
        `${driverName} has no ${className ? `snapshot class "${className}"` : 'default snapshot class'}`,
      );
    const volumeSnapshotRef = { apiVersion, kind, ...keyOf(snapshot), uid: metadata.uid };
    await api.create(VolumeSnapshotContent, {
      apiVersion,
      kind: 'VolumeSnapshotContent',
      metadata: { name: contentKeyOf(snapshot).name },
      spec: {
        driver: driverName,
        deletionPolicy: chosen.deletionPolicy,
        source: { volumeHandle },
        sourceVolumeMode: volume.spec.volumeMode,
        volumeSnapshotClassName: chosen.metadata.name,
        volumeSnapshotRef,
      },
    });
    return done();
  }
}

async function fail(api: ApiClient, snapshot: VolumeSnapshot, message: string): Promise<Outcome> {
  if (snapshot.status?.error?.message !== message)
    await change(api, VolumeSnapshot, snapshot, { status: { readyToUse: false, error: { message } } });
  return requeueAfter(lookAgain);
}
