import {
  type Cause,
  type Change,
  type FieldChange,
  fieldChanges,
  type History,
  isUserRequest,
  type ObjectRef,
  objectOf,
  refOf,
  type WhyStep,
} from '@orrery/history';
import type { Milliseconds } from '@orrery/runtime';
import { markOf, type OperationMark } from './operation-marks.ts';

/** Changed fields, with values as short JSON. Secret values are masked. */
export interface FieldList {
  readonly fields: readonly { readonly path: string; readonly before?: string; readonly after?: string }[];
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

const valueLengthMax = 240;
const writeFieldsMax = 6;
/** Fields that change along with others, and are listed last. */
const incidental = /([gG]eneration|Time)$/;

export async function writeOfChange(history: History, change: Change): Promise<Write> {
  const query = { ...refOf(change), upTo: change.revision - 1, limit: 1, newestFirst: true };
  const [previous] = change.type === 'MODIFIED' ? await history.changes(query) : [];
  const [before, after] = [previous && objectOf(previous), objectOf(change)];
  const fields = before && after ? fieldChanges(change, before, after) : [];
  return writeOf({ ...change, kind: after?.kind ?? '', fields });
}

export function waterfallOf(steps: readonly WhyStep[], isTrigger = false): WaterfallStep[] {
  return steps.flatMap((step) => [
    ...waterfallOf(step.triggeredBy, true),
    { ...writeOf(step), repeats: step.repeats, isTrigger, operation: step.operation && markOf(step.operation) },
  ]);
}

export function fieldList(changes: readonly FieldChange[], fieldsMax: number): FieldList {
  const ranked = changes.toSorted(
    (one, other) => Number(incidental.test(one.path)) - Number(incidental.test(other.path)),
  );
  const fields = ranked.slice(0, fieldsMax).map(({ path, before, after }) => ({
    path,
    ...(before !== undefined && { before: shortJson(before) }),
    ...(after !== undefined && { after: shortJson(after) }),
  }));
  return { fields, fieldsOmitted: changes.length - fields.length };
}

function writeOf(step: Omit<WhyStep, 'repeats' | 'triggeredBy'>): Write {
  const { revision, timeMs, type, cause } = step;
  const write = { revision, timeMs, type, cause, kind: step.kind || step.resource };
  return { ...refOf(step), ...write, isUserRequest: isUserRequest(cause), ...fieldList(step.fields, writeFieldsMax) };
}

function shortJson(value: unknown): string {
  const json = JSON.stringify(value);
  return json.length > valueLengthMax ? `${json.slice(0, valueLengthMax)}…` : json;
}
