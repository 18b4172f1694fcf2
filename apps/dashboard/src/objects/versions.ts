import {
  type Change,
  fieldChanges,
  type History,
  isUserRequest,
  type ObjectRef,
  objectOf,
  refOf,
} from '@orrery/history';
import { fieldList, type Write } from '../history/writes.ts';

const versionsMax = 50;
const fieldsMax = 40;

/** The object's newest writes up to a revision, newest first, each with the fields that it changed. Secret values are masked. */
export async function versionsOf(history: History, ref: ObjectRef, upTo: number | undefined) {
  const changes = await history.changes({ ...ref, upTo, limit: versionsMax + 1, newestFirst: true });
  const versions = changes.slice(0, versionsMax).map((change, index) => writeOf(change, changes[index + 1]));
  return { versions, more: changes.length > versionsMax };
}

function writeOf(change: Change, previous: Change | undefined): Write {
  const { revision, type, timeMs, cause } = change;
  const [before, after] = [previous && objectOf(previous), objectOf(change)];
  const fields = type === 'MODIFIED' && before && after ? fieldChanges(change, before, after) : [];
  const write = {
    revision,
    type,
    timeMs,
    cause,
    kind: after?.kind ?? change.resource,
    isUserRequest: isUserRequest(cause),
  };
  return { ...refOf(change), ...write, ...fieldList(fields, fieldsMax) };
}
