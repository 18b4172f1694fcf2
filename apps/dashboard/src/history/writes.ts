import {
  type Cause,
  type Change,
  type FieldChange,
  fieldChanges,
  type History,
  isUserRequest,
  maskedData,
  maskedValue,
  type ObjectRef,
  objectOf,
  refOf,
  tellingFields,
  type WhyStep,
} from '@orrery/history';
import type { Milliseconds } from '@orrery/runtime';
import { markOf, type OperationMark } from './operation-marks.ts';

/** The values are JSON. Secret values are masked. */
export interface ShownField {
  readonly path: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
  readonly isShortened: boolean;
}

export interface FieldList {
  readonly fields: readonly ShownField[];
  readonly fieldsOmitted: number;
}

/** One write, as Changes and Why show it. */
export interface Write extends ObjectRef, FieldList {
  readonly revision: number;
  readonly timeMs: Milliseconds;
  readonly type: Change['type'];
  /** The resource, where the object is encrypted. */
  readonly kind: string;
  readonly cause: Cause | undefined;
  readonly isUserRequest: boolean;
}

export interface WaterfallStep extends Write {
  readonly repeats: number;
  /** What led to this write. */
  readonly operation: OperationMark | undefined;
  /** Not on the chain from the user's request: it triggered the next step that is. */
  readonly isTrigger: boolean;
}

const valueLengthMax = 1000;
/** So much is kept before the first difference of two long values. */
const contextLength = 40;
const writeFieldsMax = 6;
const wholeFieldsMax = 2000;

export async function writeOfChange(history: History, change: Change): Promise<Write> {
  const query = { ...refOf(change), upTo: change.revision - 1, limit: 1, newestFirst: true };
  const [previous] = change.type === 'MODIFIED' ? await history.changes(query) : [];
  const [before, after] = [previous && objectOf(previous), objectOf(change)];
  const fields = before && after ? fieldChanges(change, before, after) : [];
  return writeOf({ ...change, kind: after?.kind ?? '', fields });
}

export function waterfallOf(steps: readonly WhyStep[], asked: string | undefined, isTrigger = false): WaterfallStep[] {
  return steps.flatMap((step) => [
    ...waterfallOf(step.triggeredBy, undefined, true),
    { ...writeOf(step, asked), repeats: step.repeats, isTrigger, operation: step.operation && markOf(step.operation) },
  ]);
}

/** The most telling fields, with the one that was `asked` about first. The others are only counted. */
export function fieldList(changes: readonly FieldChange[], fieldsMax: number, asked?: string): FieldList {
  const { telling, all } = ranked(changes, asked);
  const fields = telling.slice(0, fieldsMax).map((change) => shownField(change, valueLengthMax));
  return { fields, fieldsOmitted: all.length - fields.length };
}

/** Incidental fields too, and no value is shortened. */
export function wholeFieldList(changes: readonly FieldChange[]): FieldList {
  const { all } = ranked(changes);
  const fields = all.slice(0, wholeFieldsMax).map((change) => shownField(change, Number.POSITIVE_INFINITY));
  return { fields, fieldsOmitted: all.length - fields.length };
}

function ranked(changes: readonly FieldChange[], asked?: string) {
  const byPath = new Map(changes.map((change) => [change.path, change]));
  const telling = tellingFields(changes, asked).map((field) => byPath.get(field.path) ?? field);
  return { telling, all: [...new Set([...telling, ...changes])] };
}

function writeOf(step: Omit<WhyStep, 'repeats' | 'triggeredBy'>, asked?: string): Write {
  const { revision, timeMs, type, cause } = step;
  const write = { revision, timeMs, type, cause, kind: step.kind || step.resource };
  return {
    ...refOf(step),
    ...write,
    isUserRequest: isUserRequest(cause),
    ...fieldList(step.fields, writeFieldsMax, asked),
  };
}

/** The new value gets most of the room. One that is too long is shown from where it differs. */
function shownField(change: FieldChange, lengthMax: number): ShownField {
  const [was = '', is = ''] = [change.before, change.after].map((value) =>
    JSON.stringify(value)?.replaceAll(maskedData, maskedValue),
  );
  // Only masked values look the same after a change.
  if (was === is) return { path: change.path, before: undefined, after: 'a new value (masked)', isShortened: false };
  let same = 0;
  while (same < was.length && was[same] === is[same]) same += 1;
  const from = Math.max(0, same - contextLength);
  const [before, after] = [excerpt(was, from, lengthMax / 4), excerpt(is, from, lengthMax)];
  const isShortened = before !== was || after !== is;
  return { path: change.path, before: before || undefined, after: after || undefined, isShortened };
}

function excerpt(json: string, from: number, length: number): string {
  if (json.length <= length) return json;
  return `${from > 0 ? '…' : ''}${json.slice(from, from + length)}${from + length < json.length ? '…' : ''}`;
}
