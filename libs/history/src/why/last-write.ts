import { isDeepStrictEqual } from 'node:util';
import { type FieldChange, fieldChanges, parseFieldPath, pathsNamed, valueAt } from '../field-changes.ts';
import {
  type Change,
  type History,
  HistoryError,
  type ObjectRef,
  type ObjectVersion,
  refOf,
  refText,
} from '../history.ts';
import { objectOf } from '../mask-secrets.ts';

const pageSize = 100;
const suggestionsMax = 3;

/** The object's last write up to `upTo`, or the last one that changed `field`. Throws `HistoryError`. */
export async function lastWrite(history: History, ref: ObjectRef, upTo: number, field?: string): Promise<Change> {
  const path = field === undefined ? undefined : parseFieldPath(field);
  const fieldOf = (version: ObjectVersion | undefined): unknown => {
    const object = version && objectOf(version);
    if (version && !object)
      throw new HistoryError('not-recorded', `${refText(ref)} is encrypted, so its fields cannot be compared`);
    return valueAt(object, path ?? []);
  };
  let newer: Change | undefined;
  for await (const change of newestFirst(history, ref, upTo)) {
    if (path === undefined) return change;
    if (newer && !isDeepStrictEqual(fieldOf(change), fieldOf(newer))) return newer;
    newer = change;
    if (change.type !== 'ADDED') continue;
    if (fieldOf(change) !== undefined) return change;
    const similar = pathsNamed(path.at(-1) ?? '', objectOf(change)).slice(0, suggestionsMax);
    const advice = similar.length > 0 ? `: try ${similar.join(' or ')}` : '';
    throw new HistoryError('not-recorded', `${refText(ref)} never had the field ${field}${advice}`);
  }
  const { first } = await history.span();
  const [oldest] = await history.objectsAt(first.revision, refOf(ref));
  if (newer && !isDeepStrictEqual(fieldOf(oldest), fieldOf(newer))) return newer;
  if (!newer && !oldest) throw new HistoryError('not-recorded', `${refText(ref)} is not in the recording`);
  const what = field === undefined ? refText(ref) : `${field} of ${refText(ref)}`;
  throw new HistoryError(
    'not-recorded',
    `${what} has not changed since the recording began, at revision ${first.revision}`,
  );
}

/** What a modification changed, with Secret values masked. */
export async function changedFields(history: History, change: Change): Promise<FieldChange[]> {
  const previous = change.type === 'MODIFIED' ? await versionBefore(history, change) : undefined;
  const [before, after] = [previous && objectOf(previous), objectOf(change)];
  return before && after ? fieldChanges(change, before, after) : [];
}

/** The object as it was before that write; `undefined` for its creation, and where that is not recorded. */
async function versionBefore(history: History, change: Change): Promise<ObjectVersion | undefined> {
  if (change.type === 'ADDED') return undefined;
  try {
    return (await history.objectsAt(change.revision - 1, refOf(change)))[0];
  } catch (error) {
    if (error instanceof HistoryError && error.reason === 'not-recorded') return undefined;
    throw error;
  }
}

async function* newestFirst(history: History, ref: ObjectRef, from: number): AsyncIterable<Change> {
  for (let upTo = from; ;) {
    const page = await history.changes({ ...refOf(ref), upTo, limit: pageSize, newestFirst: true });
    yield* page;
    const oldest = page[pageSize - 1];
    if (oldest === undefined) return;
    upTo = oldest.revision - 1;
  }
}
