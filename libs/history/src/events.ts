import { registryv1 } from '@orrery/proto';
import type { Change, ObjectRef, ObjectVersion, Selection } from './history.ts';

/** Files and bus messages hold changes and objects as events of the registry log, without `previous`. */
export type Event = registryv1.Event;

const Type = registryv1.Event_Type;
const types = { ADDED: Type.TYPE_ADDED, MODIFIED: Type.TYPE_MODIFIED, DELETED: Type.TYPE_DELETED } as const;

/** `false` for a revision that only keeps the log dense. */
export function changesObject({ type }: Event): boolean {
  return type !== Type.TYPE_UNSPECIFIED;
}

export function isDeletion({ type }: Event): boolean {
  return type === Type.TYPE_DELETED;
}

export function versionOf({ group, resource, namespace, name, revision, object }: Event): ObjectVersion {
  return { group, resource, namespace, name, revision, object };
}

export function changeOf(event: Event): Change {
  const type = event.type === Type.TYPE_ADDED ? 'ADDED' : isDeletion(event) ? 'DELETED' : 'MODIFIED';
  return { ...versionOf(event), type, timeMs: event.commitTimeMs, cause: event.cause };
}

const emptyEvent = registryv1.Event.fromPartial({});

export function eventOf(version: ObjectVersion & Partial<Change>): Event {
  const { group, resource, namespace, name, revision, object, type = 'ADDED', timeMs = 0, cause } = version;
  const what = { group, resource, namespace, name, revision, object, cause };
  return { ...emptyEvent, ...what, type: types[type], commitTimeMs: timeMs };
}

/** The storage key, without its prefix. */
export function keyOf({ group, resource, namespace, name }: ObjectRef): string {
  return `${group || 'core'}/${resource}/${namespace || '_'}/${name}`;
}

export function isSelected(ref: ObjectRef, { group, resource, namespace, name }: Selection): boolean {
  return (
    (group ?? ref.group) === ref.group &&
    (resource ?? ref.resource) === ref.resource &&
    (namespace ?? ref.namespace) === ref.namespace &&
    (name ?? ref.name) === ref.name
  );
}
