import { badRequest } from '@orrery/api/objects';
import type { ControlledCluster } from '../cluster/controlled-cluster.ts';
import type { RunningOperation } from '../cluster/running-operation.ts';
import type { VolumeData } from '../cluster/volume-data.ts';
import { whileNodesPaused } from './paused-nodes.ts';
import { type Snapshot, SnapshotError } from './snapshot-file.ts';
import type { SnapshotStore } from './snapshot-store.ts';

/** Throws `ApiError` where the cluster cannot save or restore volumes. */
export function volumeDataOf({ volumes }: ControlledCluster): VolumeData {
  if (volumes) return volumes;
  throw badRequest("a snapshot with volumes needs --containers runc, with Orrery's own runtime and on one host");
}

/** Saves the volumes at the moment at which `take` reads the objects. */
export async function takeWithVolumes(
  cluster: ControlledCluster,
  name: string,
  operation: RunningOperation,
  take: () => Promise<Snapshot>,
): Promise<Snapshot> {
  const data = volumeDataOf(cluster);
  const id = `${name}_${cluster.host.ids.suffix(8)}`;
  return { ...(await whileNodesPaused(cluster, operation, () => data.save(id, operation, take))), volumes: id };
}

/** Removes the copies that no snapshot names. Not during a save. */
export async function removeUnusedVolumes({ volumes }: ControlledCluster, store: SnapshotStore): Promise<void> {
  for (const id of (await volumes?.list()) ?? []) {
    const [name = ''] = id.split('_');
    const isNamed = () =>
      store.get(name).then(
        (snapshot) => snapshot.volumes === id,
        // Those of a damaged snapshot stay until it is deleted.
        (error: unknown) => error instanceof SnapshotError || Promise.reject(error),
      );
    if (!(await store.has(name)) || !(await isNamed())) await volumes?.remove(id);
  }
}
