import { BoundedMap } from '@orrery/runtime';
import type { ManagedFieldsEntry } from '../generated/kinds.ts';
import { deepEqual } from '../object/deep-equal.ts';
import { freezeJson } from '../object/frozen-json.ts';
import { isJsonObject } from '../patch/json-value.ts';
import type { ApiObject } from '../resource/resource-type.ts';
import { copyJson } from '../schema/copy-json.ts';

const managersMax = 8;
/** Larger objects are not worth a copy. */
const valuesMax = 1_000;

interface Created {
  readonly object: ApiObject;
  readonly entry: ManagedFieldsEntry;
}

/** The managed fields of each manager's last create. Its next object mostly has the same fields: pods of one template, or Events. */
export class CreatedFields {
  private readonly last = new BoundedMap<string, Created>(managersMax);

  /** `empty`: what a create is compared with. */
  constructor(private readonly empty: ApiObject) {}

  find(manager: string, object: ApiObject, time: string): ManagedFieldsEntry[] | undefined {
    const last = this.last.use(manager);
    return last && setsSameFields(object, last.object, this.empty) ? [{ ...last.entry, time }] : undefined;
  }

  remember(manager: string, object: ApiObject, entries: readonly ManagedFieldsEntry[] | undefined): void {
    const [entry] = entries ?? [];
    if (entry === undefined || valuesLeft(object, valuesMax) < 0) return;
    this.last.set(manager, { object: copyJson(object), entry: freezeJson(copyJson(entry)) });
  }
}

/** Lists have to be equal, since the values of their items can be part of paths. A scalar counts unless `empty` has the same. */
function setsSameFields(a: unknown, b: unknown, empty: unknown): boolean {
  if (!isJsonObject(a) || !isJsonObject(b)) {
    return isScalar(a) && isScalar(b) ? (a === empty) === (b === empty) : deepEqual(a, b);
  }
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  const emptyFields = isJsonObject(empty) ? empty : undefined;
  return names.every((name) => Object.hasOwn(b, name) && setsSameFields(a[name], b[name], emptyFields?.[name]));
}

function isScalar(value: unknown): boolean {
  return typeof value !== 'object' && value !== undefined;
}

/** Negative, without a walk of the rest, where there are more than `count`. */
function valuesLeft(value: unknown, count: number): number {
  let left = count - 1;
  if (typeof value !== 'object' || value === null) return left;
  for (const part of Object.values(value)) {
    if (left < 0) break;
    left = valuesLeft(part, left);
  }
  return left;
}
