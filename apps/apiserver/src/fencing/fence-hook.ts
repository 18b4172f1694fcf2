import type { ApiObject, Lease, ResourceInfo } from '@orrery/api';
import { fenceAnnotation, fenceText } from '@orrery/client';
import type { Undo, WriteHook } from '../registry/write-hook.ts';

/** Confirms in a Lease that this API server fences its holder, which lets a standby take over early. */
export class FenceHook implements WriteHook {
  beforeCreate(info: ResourceInfo, object: ApiObject): Undo[] {
    return this.beforeUpdate(info, object);
  }

  beforeUpdate({ group, resource }: ResourceInfo, object: ApiObject): Undo[] {
    if (resource !== 'leases' || group !== 'coordination.k8s.io') return [];
    const lease = object as Lease;
    const { annotations } = lease.metadata;
    if (annotations?.[fenceAnnotation] === fenceText('requested', lease))
      lease.metadata.annotations = { ...annotations, [fenceAnnotation]: fenceText('enforced', lease) };
    return [];
  }
}
