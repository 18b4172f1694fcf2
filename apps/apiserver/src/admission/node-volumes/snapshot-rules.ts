import type { AdmissionAttributes } from '../admission-attributes.ts';
import { changesOnly } from './changes-only.ts';
import { contentNameOf, type NodeStorage, VolumeSnapshot, type VolumeSnapshotContent } from './node-storage.ts';

export async function snapshotProblem(
  { subresource, object, old }: AdmissionAttributes,
  storage: NodeStorage,
): Promise<string | undefined> {
  const [after, before] = [object, old] as [VolumeSnapshot, VolumeSnapshot];
  if (subresource !== 'status' || !(await storage.hasSnapshot(before))) return 'change the status of its own snapshots';
  const bound = after.status?.boundVolumeSnapshotContentName;
  return bound === undefined || bound === contentNameOf(before) ? undefined : 'bind a snapshot to its own content';
}

export async function contentProblem(
  attributes: AdmissionAttributes,
  storage: NodeStorage,
): Promise<string | undefined> {
  const { operation, object, old } = attributes;
  if ([object, old].some((content) => content && !storage.hasContent(content)))
    return 'write the contents of its own snapshots';
  if (operation === 'CREATE') return newContentProblem(object as VolumeSnapshotContent, storage);
  if (operation === 'DELETE') return undefined;
  if (changesOnly(attributes, ['metadata', 'finalizers'], ['spec', 'volumeSnapshotRef', 'uid'], ['status']))
    return undefined;
  return 'change the finalizers, binding and status of a content';
}

async function newContentProblem(
  { metadata, spec }: VolumeSnapshotContent,
  storage: NodeStorage,
): Promise<string | undefined> {
  const { namespace, name } = spec?.volumeSnapshotRef ?? {};
  const snapshot = await storage.read(VolumeSnapshot, namespace, name);
  const isOwn = snapshot && metadata.name === contentNameOf(snapshot) && (await storage.hasSnapshot(snapshot));
  return isOwn ? undefined : 'create the content for a snapshot of its own volume';
}
