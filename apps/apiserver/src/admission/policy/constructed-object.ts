import { requestSizeMax } from '@orrery/api';
import { type CelValue, jsonOfValue, ListValue, MapValue, ObjectValue, OptionalValue } from '@orrery/cel';
import { MutationError } from './mutation-error.ts';

/** An expression constructs an object where another one belongs: `Object.spec{selector: Object.metadata{…}}`. */
export class ConstructedTypeError extends Error {
  override readonly name = 'ConstructedTypeError';

  constructor(found: string, expected: string) {
    super(
      `type mismatch: unexpected type name ${JSON.stringify(found)}, expected ${JSON.stringify(expected)}, which matches field name path from root Object type`,
    );
  }
}

/** A constructed value as JSON. Throws `ConstructedTypeError` where names of types do not follow the fields that they stand in. */
export function jsonOfConstructed(value: CelValue): unknown {
  checkValueCount(value);
  if (value instanceof ObjectValue) checkTypeNames(value, value.typeName);
  return jsonOfValue(value);
}

/** A list that holds another one twice, 30 levels deep, is cheap to construct. Throws `MutationError` past the values of a request. */
export function checkValueCount(value: CelValue, count = { values: 0 }): void {
  count.values += 1;
  if (count.values > requestSizeMax.values)
    throw new MutationError(`the result has more than ${requestSizeMax.values} values`);
  if (value instanceof ObjectValue) for (const name of value.names()) checkValueCount(value.get(name) ?? null, count);
  else if (value instanceof ListValue) for (const item of value) checkValueCount(item, count);
  else if (value instanceof MapValue) for (const [, item] of value.entries()) checkValueCount(item, count);
  else if (value instanceof OptionalValue) checkValueCount(value.value ?? null, count);
}

function checkTypeNames(value: CelValue, expected: string): void {
  if (value instanceof ObjectValue) {
    if (value.typeName !== expected) throw new ConstructedTypeError(value.typeName, expected);
    for (const field of value.names()) checkTypeNames(value.get(field) as CelValue, `${expected}.${field}`);
  } else if (value instanceof ListValue) {
    for (const item of value) checkTypeNames(item, expected);
  } else if (value instanceof MapValue) {
    for (const [, item] of value.entries()) checkTypeNames(item, expected);
  }
}
