import { expect } from '@jest/globals';
import type { ApiObject, ObjectKey, ResourceInfo } from '@orrery/api/objects';
import { type PatchType, pathOf, type SeenEvent } from './faces/face.ts';
import type { RawFace } from './faces/raw-face.ts';

export type NextEvent = () => Promise<SeenEvent>;

/** What marks an object as patched in this way. */
export function annotationOf(type: PatchType): Record<string, string> {
  return { [`contract/${type}`]: 'done' };
}

export function patchOf(type: PatchType, sample: ApiObject): unknown {
  const annotations = annotationOf(type);
  switch (type) {
    case 'json':
      return [{ op: 'add', path: '/metadata/annotations/contract~1json', value: 'done' }];
    case 'merge':
    case 'strategic':
      return { metadata: { annotations } };
    case 'apply': {
      const { name, namespace } = sample.metadata;
      return { ...sample, metadata: { name, ...(namespace !== undefined && { namespace }), annotations } };
    }
  }
}

export async function untilPatched(next: NextEvent, type: PatchType): Promise<void> {
  // A controller of the server may write in between; the change comes with one of the events.
  for (;;) {
    const event = await next();
    expect(event.type).toBe('MODIFIED');
    if (event.object.metadata.annotations?.[`contract/${type}`] === 'done') return;
  }
}

/** Some objects wait for those that hold them; the controllers that let them go are not part of these tests. */
export async function untilGone(raw: RawFace, next: NextEvent, info: ResourceInfo, key: ObjectKey): Promise<void> {
  for (;;) {
    const { type, object } = await next();
    if (type === 'DELETED') return;
    expect(type).toBe('MODIFIED');
    if (object.metadata.deletionTimestamp === undefined) continue;
    if (info.resource === 'namespaces') {
      await raw.ok('PUT', `/api/v1/namespaces/${key.name}/finalize`, { ...object, spec: { finalizers: [] } });
    } else if (info.resource === 'pods') {
      // Without a grace period it is gone already.
      if (object.metadata.deletionGracePeriodSeconds !== 0)
        await raw.ok('DELETE', `${pathOf(info, key)}?gracePeriodSeconds=0`);
    } else if (info.resource !== 'customresourcedefinitions' && (object.metadata.finalizers ?? []).length > 0) {
      await raw.patch(info, key, 'merge', { metadata: { finalizers: null } });
    }
  }
}

/** Tries again, as clients do, where a controller of the server has written between reading and writing. */
export async function untilWritten<T>(readAndWrite: () => Promise<T>): Promise<T> {
  const attemptsMax = 5;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await readAndWrite();
    } catch (error) {
      if (attempt === attemptsMax || !String(error).includes('the object has been modified')) throw error;
    }
  }
}

export function withLabel(object: ApiObject): ApiObject {
  return { ...object, metadata: { ...object.metadata, labels: { ...object.metadata.labels, updated: 'yes' } } };
}
