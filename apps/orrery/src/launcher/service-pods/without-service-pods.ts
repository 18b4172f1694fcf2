import { decodeObject, isServicePod, type Pod, servicePodNamespace } from '@orrery/api/objects';
import type { Snapshot } from '@orrery/control';

/** For an ephemeral copy. It keeps no mirror pods of its services, so nothing would replace those of its original. */
export function withoutServicePods(snapshot: Snapshot): Snapshot {
  const prefix = `/registry/core/pods/${servicePodNamespace}/`;
  const objects = snapshot.objects.filter(
    ({ key, value }) => !key.startsWith(prefix) || !isServicePod(decodeObject<Pod>(value)),
  );
  return { ...snapshot, objects };
}
