import { types } from '../types/cel-type.ts';
import { type CelValue, OptionalValue, UintValue } from '../values/cel-value.ts';
import { ListValue } from '../values/list-value.ts';
import { MapValue } from '../values/map-value.ts';
import { ObjectValue } from '../values/object-value.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { type CelLibrary, fn, method } from './cel-function.ts';
import { optionalEntry } from './entries.ts';

const { bool, dyn, int } = types;
const v = types.parameter('V');
const k = types.parameter('K');
const optional = types.optional(v);
const list = types.list(v);
const map = types.map(k, v);

/** Optional values, and `?` in selections and indices. `orValue` and `or` are the evaluator's: it leaves out what is not needed. */
export const optionalFunctions: CelLibrary = [
  fn('optional.of', 'optional_of', [v], optional, (value: CelValue) => OptionalValue.of(value)),
  fn('optional.ofNonZeroValue', 'optional_ofNonZeroValue', [v], optional, (value: CelValue) =>
    isZero(value) ? OptionalValue.none : OptionalValue.of(value),
  ),
  fn('optional.none', 'optional_none', [], optional, () => OptionalValue.none),
  method('value', 'optional_value', [optional], v, ({ value }: OptionalValue) => {
    if (value === undefined) throw new CelRuntimeError('optional.none() dereference');
    return value;
  }),
  method('hasValue', 'optional_hasValue', [optional], bool, ({ value }: OptionalValue) => value !== undefined),
  method('or', 'optional_or_optional', [optional, optional], optional, (left: OptionalValue, right: OptionalValue) =>
    left.value === undefined ? right : left,
  ),
  method(
    'orValue',
    'optional_orValue_value',
    [optional, v],
    v,
    (left: OptionalValue, right: CelValue) => left.value ?? right,
  ),
  fn('_?._', 'select_optional_field', [dyn, types.string], optional, optionalEntry),
  fn('_[?_]', 'list_optindex_optional_int', [list, int], optional, optionalEntry),
  fn('_[?_]', 'optional_list_optindex_optional_int', [types.optional(list), int], optional, optionalEntry),
  fn('_[?_]', 'map_optindex_optional_value', [map, k], optional, optionalEntry),
  fn('_[?_]', 'optional_map_optindex_optional_value', [types.optional(map), k], optional, optionalEntry),
  fn('_[_]', 'optional_list_index_int', [types.optional(list), int], optional, optionalEntry),
  fn('_[_]', 'optional_map_index_value', [types.optional(map), k], optional, optionalEntry),
  fn('optional.unwrap', 'optional_unwrap', [types.list(optional)], list, unwrap),
  method('first', 'list_first', [list], optional, (values: ListValue) => optionalEntry(values, 0n)),
  method('last', 'list_last', [list], optional, (values: ListValue) =>
    optionalEntry(values, BigInt(values.length - 1)),
  ),
  method('unwrapOpt', 'optional_unwrapOpt', [types.list(optional)], list, unwrap),
];

function unwrap(values: ListValue): ListValue {
  const found = [...values].map((item) => (item as OptionalValue).value);
  return ListValue.of(found.filter((item) => item !== undefined));
}

function isZero(value: CelValue): boolean {
  if (value === null || value === false || value === 0n || value === 0 || value === '') return true;
  if (value instanceof UintValue) return value.value === 0n;
  if (value instanceof ListValue || value instanceof Uint8Array) return value.length === 0;
  if (value instanceof MapValue) return value.size === 0;
  return value instanceof ObjectValue && value.names().length === 0;
}
