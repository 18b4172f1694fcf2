import { isEncrypted, writtenAs } from '@orrery/api/objects';
import type { LogEntry, Subjects } from '@orrery/bus';
import { encodeMessage, registryv1 } from '@orrery/proto';
import type { RevisionChange, RevisionValue } from '../source/revision-source.ts';
import { causeKey } from './cause-key.ts';
import { encodeEvent, type StoredObject } from './encode-event.ts';
import { factsOf, readObjectFacts } from './object-facts.ts';
import { routeKeyOf } from './object-route.ts';
import { parseRegistryKey, type RegistryKey } from './registry-key.ts';

const Type = registryv1.Event_Type;
const NO_BYTES = new Uint8Array(0);

/** The one change of a revision that the log tells. */
interface ToldChange {
  readonly change: RevisionChange;
  readonly key: RegistryKey;
}

/**
 * The entry of the registry log for one revision, from the changes that it made: the same bytes whenever it is made. `undefined` where the revision
 * changed several objects, which one entry cannot tell, or an encrypted object whose route is not known.
 */
export function registryEntry(
  revision: number,
  changes: readonly RevisionChange[],
  subjects: Subjects,
): LogEntry | undefined {
  let told: ToldChange | undefined;
  for (const change of changes) {
    const key = parseRegistryKey(change.key);
    if (key === undefined) continue;
    if (told !== undefined) return undefined;
    told = { change, key };
  }
  return told === undefined ? emptyEntry(revision, changes, subjects) : objectEntry(revision, told, changes, subjects);
}

function emptyEntry(revision: number, changes: readonly RevisionChange[], subjects: Subjects): LogEntry {
  const subject = subjects.registry({ group: '_', resource: '_', route: '', namespace: '', name: '' });
  const commitTimeMs = Math.trunc(changes[0]?.time ?? 0);
  const event = registryv1.Event.fromPartial({ revision, type: Type.TYPE_UNSPECIFIED, commitTimeMs });
  return { subject, position: revision, data: encodeMessage(registryv1.Event, event) };
}

function objectEntry(
  revision: number,
  { change, key }: ToldChange,
  changes: readonly RevisionChange[],
  subjects: Subjects,
): LogEntry | undefined {
  const { current, previous } = change;
  const { group, resource, namespace, name } = key;
  const isPod = group === '' && resource === 'pods';
  const bytes = (current ?? previous)?.value ?? NO_BYTES;
  const written = writtenAs(change.key, bytes);
  const { version, uid, nodeName } = written ? factsOf(written, isPod) : readObjectFacts(bytes, isPod);
  const isReadable = !isEncrypted(bytes);
  const route = isReadable ? nodeName : routeBeside(change, changes);
  if (route === undefined) return undefined;
  const data = encodeEvent({
    revision,
    type: typeOf(change),
    group,
    version,
    resource,
    namespace,
    name,
    uid,
    commitTimeMs: Math.trunc(change.time),
    object: { bytes, resourceVersion: revision },
    // What has just been encrypted is not told in plain text once more.
    previous: previous && isReadable ? storedObject(previous) : undefined,
    cause: causeOf(changes),
  });
  return {
    subject: subjects.registry({ group, resource, route, namespace, name }),
    position: revision,
    data,
  };
}

/** What the revision says beside an encrypted object; empty where it has no route, `undefined` where nothing is said. */
function routeBeside({ key }: RevisionChange, changes: readonly RevisionChange[]): string | undefined {
  const routeKey = routeKeyOf(key);
  if (routeKey === undefined) return '';
  const beside = changes.find((change) => change.key === routeKey);
  const value = (beside?.current ?? beside?.previous)?.value;
  return value && Buffer.from(value).toString();
}

/** Left out unless it can be decoded: any etcd client can write the key, and every consumer decodes the entry. */
function causeOf(changes: readonly RevisionChange[]): Uint8Array | undefined {
  const value = changes.find(({ key }) => key.startsWith(causeKey))?.current?.value;
  try {
    if (value !== undefined) registryv1.Cause.decode(value);
    return value;
  } catch {
    return undefined;
  }
}

function storedObject({ value, modRevision }: RevisionValue): StoredObject {
  return { bytes: value, resourceVersion: modRevision };
}

function typeOf({ current, previous }: RevisionChange): registryv1.Event_Type {
  if (current === undefined) return Type.TYPE_DELETED;
  return previous === undefined ? Type.TYPE_ADDED : Type.TYPE_MODIFIED;
}
