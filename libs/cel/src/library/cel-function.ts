import { type CelType, types } from '../types/cel-type.ts';
import type { CelValue } from '../values/cel-value.ts';
import type { Meter } from '../values/meter.ts';

/** One signature of a function. */
export interface CelOverload {
  /** The function's name: `size`, `_+_`, `sets.contains`. */
  readonly name: string;
  /** cel-go's and Kubernetes' name of the overload; costs go by it. */
  readonly id: string;
  /** Called as `target.name(…)`; the target is the first of `args`. */
  readonly member: boolean;
  readonly args: readonly CelType[];
  readonly result: CelType;
  /** Gets values of the types in `args`. Throws `CelRuntimeError`, and what `meter` throws. */
  call(args: readonly CelValue[], meter: Meter): CelValue;
}

/** Functions that belong together. */
export type CelLibrary = readonly CelOverload[];

/**
 * Gets the arguments, and behind them the `Meter`. The checker, and before each call the evaluator, make sure that values have the types of
 * the signature.
 */
type Implementation = (...args: never[]) => CelValue;

/** A function called by its name alone. */
export function fn(
  name: string,
  id: string,
  args: readonly CelType[],
  result: CelType,
  call: Implementation,
): CelOverload {
  return { name, id, member: false, args, result, call: metered(call) };
}

/** A function called on its first argument. */
export function method(
  name: string,
  id: string,
  args: readonly CelType[],
  result: CelType,
  call: Implementation,
): CelOverload {
  return { name, id, member: true, args, result, call: metered(call) };
}

/** `isGreaterThan`, `isLessThan` and `compareTo` for a type whose `compare` returns -1, 0 or 1. */
export function orderingMethods<T>(prefix: string, type: CelType, compare: (x: T, y: T) => number): CelLibrary {
  const pair = [type, type];
  return [
    method('isGreaterThan', `${prefix}_is_greater_than`, pair, types.bool, (x: T, y: T) => compare(x, y) > 0),
    method('isLessThan', `${prefix}_is_less_than`, pair, types.bool, (x: T, y: T) => compare(x, y) < 0),
    method('compareTo', `${prefix}_compare_to`, pair, types.int, (x: T, y: T) => BigInt(compare(x, y))),
  ];
}

function metered(implementation: Implementation): CelOverload['call'] {
  const call = implementation as unknown as (...args: readonly (CelValue | Meter)[]) => CelValue;
  // Operators are most calls, and a spread costs more than they do.
  return (args, meter) =>
    args.length === 2 ? call(args[0] as CelValue, args[1] as CelValue, meter) : call(...args, meter);
}
