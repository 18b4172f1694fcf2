import type { ObjectKey } from '@orrery/api/objects';
import { type ApiClient, type Informers, isTerminating, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, watch } from '@orrery/controller';
import { describeGrpcError } from '@orrery/grpc/plugins';
import type { Snapshot } from '@orrery/proto/csi';
import type { NodeDriver } from '../driver/node-driver.ts';
import { change, setFinalizer } from '../object-writes.ts';
import {
  contentKeyOf,
  snapshotKeyOf,
  sourceHandleOf,
  VolumeSnapshot,
  VolumeSnapshotContent,
} from './snapshot-kinds.ts';

const finalizer = 'snapshot.storage.kubernetes.io/volumesnapshotcontent-bound-protection';

/** Has the driver take the snapshot of each content of this node, and delete it as its policy says when its VolumeSnapshot is gone. */
@Reconciler({
  for: VolumeSnapshotContent,
  watches: [watch(VolumeSnapshot, (snapshot) => [contentKeyOf(snapshot)])],
  retryDelayMax: 30_000,
})
export class SnapshotContentReconciler {
  private readonly contents: Lister<VolumeSnapshotContent>;

  constructor(
    informers: Informers,
    private readonly driver: NodeDriver,
  ) {
    this.contents = informers.for(VolumeSnapshotContent).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const cached = this.contents.get(key);
    // Data is deleted by what is read here, so it is not read from caches.
    const content =
      cached && this.driver.holds(sourceHandleOf(cached)) ? await api.get(VolumeSnapshotContent, key) : undefined;
    if (content === undefined) return done();
    const snapshot = await api.get(VolumeSnapshot, snapshotKeyOf(content));
    const { uid } = content.spec.volumeSnapshotRef;
    const isUsed = snapshot !== undefined && snapshot.metadata.uid === uid && !isTerminating(snapshot);
    const deletes = content.spec.deletionPolicy === 'Delete';
    if (isTerminating(content)) {
      if (isUsed) return done();
      const snapshotId = content.status?.snapshotHandle ?? `${this.driver.nodeName}/${nameOf(content)}`;
      if (deletes) await this.driver.call((controller) => controller.deleteSnapshot({ snapshotId }));
      await setFinalizer(api, VolumeSnapshotContent, content, finalizer, false);
    } else if (uid !== undefined && !isUsed && deletes) await api.delete(VolumeSnapshotContent, key);
    else if (!content.status?.readyToUse)
      await this.take(api, await setFinalizer(api, VolumeSnapshotContent, content, finalizer, true));
    return done();
  }

  private async take(api: ApiClient, content: VolumeSnapshotContent): Promise<void> {
    const tell = (status: object) => change(api, VolumeSnapshotContent, content, { status });
    const { snapshotId, sizeBytes, creationTime, readyToUse } = await this.snapshotOf(content).catch(
      async (error: unknown) => {
        await tell({ readyToUse: false, error: { message: `Failed to create snapshot: ${describeGrpcError(error)}` } });
        throw error;
      },
    );
    await tell({
      snapshotHandle: snapshotId,
      restoreSize: Number(sizeBytes),
      creationTime: Number(creationTime?.seconds) * 1e9,
      readyToUse,
      error: null,
    });
  }

  private snapshotOf(content: VolumeSnapshotContent): Promise<Snapshot> {
    const { volumeHandle: sourceVolumeId, snapshotHandle: snapshotId } = content.spec.source;
    return this.driver.call(async (controller) => {
      const found = sourceVolumeId
        ? await controller.createSnapshot({ name: nameOf(content), sourceVolumeId })
        : (await controller.listSnapshots({ snapshotId })).entries[0];
      if (found?.snapshot === undefined) throw new Error(`${snapshotId} does not exist`);
      return found.snapshot;
    });
  }
}

function nameOf({ metadata }: VolumeSnapshotContent): string {
  return `snapshot-${metadata.uid}`;
}
