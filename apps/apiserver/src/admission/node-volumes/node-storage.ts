import { type ApiObject, PersistentVolume, PersistentVolumeClaim, type ResourceType, resourceType } from '@orrery/api';
import { isHandleOf, isVolumeOf, localDriver } from '../../authorization/node/joined-hosts.ts';

export interface VolumeSnapshot extends ApiObject {
  readonly spec?: {
    readonly source?: { readonly persistentVolumeClaimName?: string; readonly volumeSnapshotContentName?: string };
  };
  readonly status?: { readonly boundVolumeSnapshotContentName?: string };
}

export interface VolumeSnapshotContent extends ApiObject {
  readonly spec?: {
    readonly driver?: string;
    readonly source?: { readonly volumeHandle?: string; readonly snapshotHandle?: string };
    readonly volumeSnapshotRef?: { readonly namespace?: string; readonly name?: string; readonly uid?: string };
  };
  readonly status?: { readonly snapshotHandle?: string };
}

const group = 'snapshot.storage.k8s.io';
export const VolumeSnapshot = resourceType<VolumeSnapshot>(group, 'v1', 'volumesnapshots');
export const VolumeSnapshotContent = resourceType<VolumeSnapshotContent>(group, 'v1', 'volumesnapshotcontents');

type Read = <T extends ApiObject>(type: ResourceType<T>, namespace?: string, name?: string) => Promise<T | undefined>;

/** Which objects have their data on one node. */
export class NodeStorage {
  constructor(
    readonly node: string,
    readonly read: Read,
  ) {}

  async hasClaim(namespace: string | undefined, name: string | undefined): Promise<boolean> {
    const claim = await this.read(PersistentVolumeClaim, namespace, name);
    return isVolumeOf(this.node, await this.read(PersistentVolume, '', claim?.spec.volumeName));
  }

  async hasSnapshot(snapshot: VolumeSnapshot | undefined): Promise<boolean> {
    if (snapshot === undefined) return false;
    const content = await this.read(VolumeSnapshotContent, '', contentNameOf(snapshot));
    if (content) return this.hasContent(content);
    return this.hasClaim(snapshot.metadata.namespace, snapshot.spec?.source?.persistentVolumeClaimName);
  }

  hasContent({ spec, status }: VolumeSnapshotContent): boolean {
    const { volumeHandle, snapshotHandle } = spec?.source ?? {};
    const handles = [volumeHandle, snapshotHandle, status?.snapshotHandle].filter((handle) => handle !== undefined);
    return spec?.driver === localDriver && handles.length > 0 && handles.every((one) => isHandleOf(this.node, one));
  }
}

export function contentNameOf({ metadata, spec }: VolumeSnapshot): string {
  return spec?.source?.volumeSnapshotContentName ?? `snapcontent-${metadata.uid}`;
}
