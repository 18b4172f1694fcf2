import { type ObjectKey, PersistentVolume, PersistentVolumeClaim } from '@orrery/api/objects';
import type { EventRecorder, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, watch } from '@orrery/controller';
import { describeGrpcError } from '@orrery/grpc/plugins';
import { type Clock, formatTime } from '@orrery/runtime';
import type { NodeDriver } from '../driver/node-driver.ts';
import { bytesOf, quantityOf } from '../driver/sizes.ts';
import { change } from '../object-writes.ts';
import { driverName } from '../volume-provisioner-config.ts';

const claimOf = ({ spec: { claimRef } }: PersistentVolume) =>
  claimRef ? [{ namespace: claimRef.namespace ?? '', name: claimRef.name ?? '' }] : [];
const pendingMessage = 'Waiting for user to (re-)start a pod to finish file system resize of volume on node.';

/** Grows the volume of a claim that asks for more, and leaves to the kubelet what can only be done where it is mounted. */
@Reconciler({ for: PersistentVolumeClaim, watches: [watch(PersistentVolume, claimOf)], retryDelayMax: 30_000 })
export class ResizeReconciler {
  constructor(
    private readonly claims: Lister<PersistentVolumeClaim>,
    private readonly volumes: Lister<PersistentVolume>,
    private readonly driver: NodeDriver,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {}

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const claim = this.claims.get(key);
    const volume = this.volumes.get({ namespace: '', name: claim?.spec.volumeName ?? '' });
    const volumeId = this.driver.handleOf(volume);
    if (claim?.status.phase !== 'Bound' || volume === undefined || volumeId === undefined) return done();
    const storage = claim.spec.resources?.requests?.storage;
    const requiredBytes = bytesOf(storage);
    if ([claim.status.capacity, claim.status.allocatedResources].some((has) => bytesOf(has?.storage) >= requiredBytes))
      return done();

    const { capacityBytes, nodeExpansionRequired } = await this.driver
      .call((controller) => controller.controllerExpandVolume({ volumeId, capacityRange: { requiredBytes } }))
      .catch((error: unknown) => {
        this.events.event(
          claim,
          'Warning',
          'VolumeResizeFailed',
          `resize volume "${volume.metadata.name}" by resizer "${driverName}" failed: ${describeGrpcError(error)}`,
        );
        throw error;
      });
    const capacity = { storage: quantityOf(capacityBytes) };
    await change(api, PersistentVolume, volume, { spec: { capacity } });
    const pending = {
      type: 'FileSystemResizePending',
      status: 'True',
      lastTransitionTime: formatTime(this.clock.now()),
      message: pendingMessage,
    };
    const conditions = [...(claim.status.conditions ?? []).filter(({ type }) => type !== pending.type), pending];
    const progress = nodeExpansionRequired
      ? { allocatedResourceStatuses: { storage: 'NodeResizePending' }, conditions }
      : { capacity };
    await change(api, PersistentVolumeClaim, claim, { status: { allocatedResources: { storage }, ...progress } });
    if (nodeExpansionRequired)
      this.events.event(claim, 'Normal', 'FileSystemResizeRequired', 'Require file system resize of volume on node');
    else this.events.event(claim, 'Normal', 'VolumeResizeSuccessful', 'Resize volume succeeded');
    return done();
  }
}
