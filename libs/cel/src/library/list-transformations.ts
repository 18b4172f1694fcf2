import { types } from '../types/cel-type.ts';
import { type CelValue, runtimeKind } from '../values/cel-value.ts';
import { celEquals } from '../values/equality.ts';
import { ListValue } from '../values/list-value.ts';
import type { Meter } from '../values/meter.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { type CelLibrary, fn, method } from './cel-function.ts';
import { comparableTypes, compareValues } from './list-functions.ts';

const { dyn, int } = types;
const list = types.list(types.parameter('T'));

/** cel-go's extension for lists, version 3. The cost of a call is paid before it is made, which bounds what is built here. */
export const listTransformations: CelLibrary = [
  method('slice', 'list_slice', [list, int, int], list, slice),
  method('flatten', 'list_flatten', [types.list(list)], list, (nested: ListValue, meter: Meter) =>
    ListValue.of([...flatten(nested, 1n, meter)]),
  ),
  method(
    'flatten',
    'list_flatten_int',
    [types.list(dyn), int],
    types.list(dyn),
    (nested: ListValue, depth: bigint, meter: Meter) => {
      if (depth < 0n) throw new CelRuntimeError('level must be non-negative');
      return ListValue.of([...flatten(nested, depth, meter)]);
    },
  ),
  fn('lists.range', 'lists_range', [int], types.list(int), (count: bigint) =>
    ListValue.of(Array.from({ length: Math.max(0, Number(count)) }, (_, index) => BigInt(index))),
  ),
  method('reverse', 'list_reverse', [list], list, (values: ListValue) => ListValue.of([...values].reverse())),
  method('distinct', 'list_distinct', [list], list, distinct),
  ...comparableTypes.flatMap(([name, type]) => [
    method('sort', `list_${name}_sort`, [types.list(type)], types.list(type), (values: ListValue) =>
      sortByKeys(values, values),
    ),
    method('@sortByAssociatedKeys', `list_${name}_sortByAssociatedKeys`, [list, types.list(type)], list, sortByKeys),
  ]),
];

function slice(values: ListValue, start: bigint, end: bigint): ListValue {
  const refused = (why: string) => new CelRuntimeError(`cannot slice(${start}, ${end}), ${why}`);
  if (start < 0n || end < 0n) throw refused('negative indexes not supported');
  if (start > end) throw refused('start index must be less than or equal to end index');
  if (BigInt(values.length) < end) throw refused(`list is length ${values.length}`);
  return ListValue.of(
    Array.from({ length: Number(end - start) }, (_, index) => values.at(Number(start) + index) as CelValue),
  );
}

function* flatten(values: ListValue, depth: bigint, meter: Meter): Iterable<CelValue> {
  for (const value of values) {
    meter();
    if (value instanceof ListValue && depth > 0n) yield* flatten(value, depth - 1n, meter);
    else yield value;
  }
}

function distinct(values: ListValue, meter: Meter): ListValue {
  const found: CelValue[] = [];
  for (const value of values) {
    if (!found.some((other) => celEquals(value, other, meter))) found.push(value);
  }
  return ListValue.of(found);
}

/** The values in the order of their keys; equal keys keep theirs. */
function sortByKeys(values: ListValue, keys: ListValue): ListValue {
  const pairs = [...values].map((value, index) => ({ value, key: keys.at(index) as CelValue }));
  const [first] = pairs;
  if (first === undefined) return values;
  if (!comparableTypes.some(([, { kind }]) => kind === runtimeKind(first.key))) {
    throw new CelRuntimeError('list elements must be comparable');
  }
  if (pairs.some(({ key }) => runtimeKind(key) !== runtimeKind(first.key))) {
    throw new CelRuntimeError('list elements must have the same type');
  }
  return ListValue.of(pairs.sort((a, b) => compareValues(a.key, b.key)).map(({ value }) => value));
}
