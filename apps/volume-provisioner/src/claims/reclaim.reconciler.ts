import { type ObjectKey, PersistentVolume } from '@orrery/api/objects';
import { isTerminating, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import type { NodeDriver } from '../driver/node-driver.ts';
import { setFinalizer } from '../object-writes.ts';
import { deletionFinalizer } from './provisioned-volume.ts';

/** Deletes the data of volumes with the policy `Delete` that no claim has any more, whichever of claim and volume went first. */
@Reconciler({ for: PersistentVolume, retryDelayMax: 30_000 })
export class ReclaimReconciler {
  constructor(
    private readonly volumes: Lister<PersistentVolume>,
    private readonly driver: NodeDriver,
  ) {}

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    if (this.driver.handleOf(this.volumes.get(key)) === undefined) return done();
    // Not from the cache: a person may just have chosen to keep the data.
    const volume = await api.get(PersistentVolume, key);
    const volumeId = this.driver.handleOf(volume);
    if (volume === undefined || volumeId === undefined) return done();
    const deletes = volume.spec.persistentVolumeReclaimPolicy === 'Delete';
    const isOver =
      volume.status.phase === 'Released' || (isTerminating(volume) && volume.spec.claimRef?.uid === undefined);
    if (deletes && isOver) {
      await this.driver.call((controller) => controller.deleteVolume({ volumeId }));
      await setFinalizer(api, PersistentVolume, volume, deletionFinalizer, false);
      await api.delete(PersistentVolume, key, { preconditions: { uid: volume.metadata.uid } });
    } else if (!deletes || !isTerminating(volume))
      await setFinalizer(api, PersistentVolume, volume, deletionFinalizer, deletes);
    return done();
  }
}
