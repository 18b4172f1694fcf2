import { type ApiObject, type ObjectKey, resourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { driverName, snapshotGroup } from '../volume-provisioner-config.ts';

interface Progress {
  readonly readyToUse?: boolean;
  readonly error?: { readonly message?: string };
}

export interface VolumeSnapshot extends ApiObject {
  readonly spec: {
    readonly source: { readonly persistentVolumeClaimName?: string; readonly volumeSnapshotContentName?: string };
    readonly volumeSnapshotClassName?: string;
  };
  readonly status?: Progress & { readonly boundVolumeSnapshotContentName?: string };
}

export interface VolumeSnapshotContent extends ApiObject {
  readonly spec: {
    readonly driver: string;
    readonly deletionPolicy: string;
    readonly source: { readonly volumeHandle?: string; readonly snapshotHandle?: string };
    readonly sourceVolumeMode?: string;
    readonly volumeSnapshotClassName?: string;
    readonly volumeSnapshotRef: ObjectKey & { readonly uid?: string };
  };
  /** Bytes, and nanoseconds since 1970. */
  readonly status?: Progress & {
    readonly snapshotHandle?: string;
    readonly restoreSize?: number;
    readonly creationTime?: number;
  };
}

export interface VolumeSnapshotClass extends ApiObject {
  readonly driver: string;
  readonly deletionPolicy: string;
}

export const VolumeSnapshot = resourceType<VolumeSnapshot>(snapshotGroup, 'v1', 'volumesnapshots');
export const VolumeSnapshotContent = resourceType<VolumeSnapshotContent>(snapshotGroup, 'v1', 'volumesnapshotcontents');
export const VolumeSnapshotClass = resourceType<VolumeSnapshotClass>(snapshotGroup, 'v1', 'volumesnapshotclasses');

export function contentKeyOf({ metadata, spec }: VolumeSnapshot): ObjectKey {
  return { namespace: '', name: spec.source.volumeSnapshotContentName ?? `snapcontent-${metadata.uid}` };
}

export function snapshotKeyOf({ spec }: VolumeSnapshotContent): ObjectKey {
  return { namespace: spec.volumeSnapshotRef.namespace, name: spec.volumeSnapshotRef.name };
}

/** Of the volume or snapshot that a content comes from; undefined for one of another driver. */
export function sourceHandleOf({ spec }: VolumeSnapshotContent): string | undefined {
  return spec.driver === driverName ? (spec.source.volumeHandle ?? spec.source.snapshotHandle) : undefined;
}

/** Throws while the snapshot cannot be restored. */
export async function readySnapshotHandle(api: ApiClient, key: ObjectKey): Promise<string> {
  const snapshot = await api.get(VolumeSnapshot, key);
  if (snapshot === undefined) throw new Error(`volumesnapshots.${snapshotGroup} "${key.name}" not found`);
  const content = await api.get(VolumeSnapshotContent, contentKeyOf(snapshot));
  const handle = content?.status?.snapshotHandle;
  if (!handle || content.spec.volumeSnapshotRef.uid !== snapshot.metadata.uid)
    throw new Error(`snapshot ${key.name} is not Ready`);
  if (content.spec.driver !== driverName)
    throw new Error(`snapshot ${key.name} is of the driver ${content.spec.driver}`);
  return handle;
}
