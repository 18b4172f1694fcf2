import { type Cause, type Change, fieldChanges, type History, type ObjectRef, objectOf } from '@orrery/history';
import type { ChangedField, VersionEntry, Versions } from './protocol.ts';

const versionsMax = 50;
const fieldsMax = 40;
const valueLengthMax = 2000;

/** The object's newest writes up to a revision, each with the fields that it changed. Secret values are masked. */
export async function versionsOf(history: History, ref: ObjectRef, upTo: number | undefined): Promise<Versions> {
  const changes = await history.changes({ ...ref, upTo, limit: versionsMax + 1, newestFirst: true });
  const versions = changes.slice(0, versionsMax).map((change, index) => entryOf(change, changes[index + 1]));
  return { versions, more: changes.length > versionsMax };
}

function entryOf(change: Change, previous: Change | undefined): VersionEntry {
  const { revision, type, timeMs, cause } = change;
  const [before, after] = [previous && objectOf(previous), objectOf(change)];
  const fields = type === 'MODIFIED' && before && after ? fieldChanges(change, before, after) : [];
  const shown = fields.slice(0, fieldsMax).map(shortened);
  return { revision, type, timeMs, writer: writerOf(cause), fields: shown, fieldCount: fields.length };
}

function writerOf(cause: Cause | undefined): string {
  if (!cause) return '';
  const [client] = cause.userAgent.split('/');
  return cause.controller || (client ? `${cause.user} (${client})` : cause.user);
}

function shortened({ path, before, after }: ChangedField): ChangedField {
  const short = (value: unknown) => {
    const text = JSON.stringify(value) ?? '';
    return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : value;
  };
  return { path, before: short(before), after: short(after) };
}
