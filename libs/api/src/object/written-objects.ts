import { BoundedMap } from '@orrery/runtime';
import type { ApiObject } from '../resource/resource-type.ts';
import { frozenCopy } from './frozen-json.ts';
import { isSplicedForm, storedForm } from './object-json.ts';

/*
 * An API server notes each object here before it writes it. The registry log's consumers in the same process then share that one frozen object instead of
 * parsing their own. A lookup compares the bytes, so a note of a failed write, or of another cluster, is never taken for something else.
 */

/** Consumers read an event within a few turns of its write. One that lags further parses. */
const notesMax = 512;
/** Larger objects are not worth keeping. */
const objectBytesMax = 64 * 1024;
/** Resources whose last object is kept to share parts with. */
const resourcesMax = 64;

interface Note {
  readonly stored: Uint8Array;
  /** Without a resourceVersion. */
  readonly object: ApiObject;
  /** With that of the last lookup. */
  served?: ApiObject | undefined;
}

/** By storage key. */
const notes = new BoundedMap<string, Note>(notesMax);
/** By kind. Pods of one template differ in little more than their names. */
const lastOfKind = new BoundedMap<string, ApiObject>(resourcesMax);

/** `stored` is `encodeObject(object)`. `previous`: the frozen version that it replaces. */
export function noteWrite(key: string, object: ApiObject, stored: Uint8Array, previous?: ApiObject): void {
  if (stored.length > objectBytesMax) return;
  const frozen = frozenCopy(storedForm(object), previous, lastOfKind.get(object.kind));
  if (frozen === undefined) return;
  notes.set(key, { stored, object: frozen, served: undefined });
  lastOfKind.set(object.kind, frozen);
}

/** The frozen object that `served` would be parsed to, if this process has recently written it. */
export function writtenObject(key: string, served: Uint8Array, revision: number): ApiObject | undefined {
  const note = notes.get(key);
  if (note === undefined || !isSplicedForm(served, note.stored, revision)) return undefined;
  const resourceVersion = String(revision);
  if (note.served?.metadata.resourceVersion !== resourceVersion) {
    const metadata = Object.freeze(Object.assign({ resourceVersion }, note.object.metadata));
    note.served = Object.freeze({ ...note.object, metadata });
  }
  return note.served;
}

/** The frozen object that `stored` would be parsed to, if this process has recently written it. */
export function writtenAs(key: string, stored: Uint8Array): ApiObject | undefined {
  const note = notes.get(key);
  return note && Buffer.compare(note.stored, stored) === 0 ? note.object : undefined;
}

/** Does an API server in this process share its objects? */
export function areWritesShared(): boolean {
  return notes.size > 0;
}

/** The storage key of the object that an event of the registry log names. */
export function storageKeyOf(event: Readonly<Record<'group' | 'resource' | 'namespace' | 'name', string>>): string {
  return `/registry/${event.group || 'core'}/${event.resource}/${event.namespace || '_'}/${event.name}`;
}

/** Frees the notes. Consumers that still need one parse instead. */
export function forgetWrites(): void {
  notes.clear();
  lastOfKind.clear();
}
