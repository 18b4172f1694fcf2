import { type ApiObject, type Pod, qualifiedResource } from '@orrery/api/objects';
import type { ObjectVersion } from '@orrery/history';
import { builtInKindOf } from '../view/resource-kinds.ts';
import type { Reading } from './cluster-source.ts';
import { lazyObjectOf } from './lazy-object.ts';

const normalType = Buffer.from('"type":"Normal"');
const aboutPod = Buffer.from('"kind":"Pod"');

/** Leaves out the Normal Events of pods that started without trouble: they are most of a cluster's objects, and explain nothing. */
export function parseObjects(versions: readonly ObjectVersion[]): Omit<Reading, 'nowMs' | 'observations'> {
  const objects: ApiObject[] = [];
  const encrypted = new Map<string, ObjectVersion>();
  const add = (version: ObjectVersion): void => {
    const object = lazyObjectOf(version);
    if (object) objects.push(object);
    else encrypted.set(qualifiedResource(version), version);
  };
  for (const version of versions) if (version.resource !== 'events') add(version);
  const started = new Set(objects.filter(hasStarted).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
  for (const version of versions) if (version.resource === 'events' && !isNormalEventOf(started, version)) add(version);
  const unlisted = [...encrypted.values()].map((one) => ({ group: one.group, kind: builtInKindOf(one) }));
  return {
    objects,
    unreadable: [...encrypted.keys()],
    isListed: ({ group, kind }) => !unlisted.some((one) => one.group === group && (one.kind ?? kind) === kind),
  };
}

function hasStarted(object: ApiObject): boolean {
  if (object.kind !== 'Pod' || object.apiVersion !== 'v1') return false;
  return (object as Pod).status?.containerStatuses?.every(({ ready, restartCount }) => ready && !restartCount) ?? false;
}

/** An Event is named after its object. */
function isNormalEventOf(pods: ReadonlySet<string>, { namespace, name, object }: ObjectVersion): boolean {
  if (!pods.has(`${namespace}/${name.slice(0, name.lastIndexOf('.'))}`)) return false;
  const bytes = Buffer.from(object.buffer, object.byteOffset, object.length);
  return bytes.lastIndexOf(normalType) >= 0 && bytes.includes(aboutPod);
}
