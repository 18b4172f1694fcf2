import type { CelOverload } from '../library/cel-function.ts';
import { patternOf } from '../library/regex-functions.ts';
import type { CallExpression } from '../syntax/expression.ts';
import { type CelValue, runtimeKind, typeNameOf } from '../values/cel-value.ts';
import { CelRuntimeError, noSuchOverload } from '../values/runtime-errors.ts';

const numbers = ['int', 'uint', 'double'];
const comparable = [...numbers, 'bool', 'string', 'bytes', 'duration', 'timestamp'];

/** Kinds of first arguments that functions of cel-go's core are of use to; for others they name themselves in the error. */
const firstKinds: Readonly<Record<string, readonly string[]>> = {
  '_+_': [...numbers, 'string', 'bytes', 'list', 'duration', 'timestamp'],
  '_-_': [...numbers, 'duration', 'timestamp'],
  '_*_': numbers,
  '_/_': numbers,
  '_%_': ['int', 'uint'],
  '_<_': comparable,
  '_<=_': comparable,
  '_>_': comparable,
  '_>=_': comparable,
  '-_': ['int', 'double', 'bool'],
  matches: [],
  size: ['string', 'bytes', 'list', 'map'],
  sort: ['list'],
};

/** Values with methods of their own in cel-go, whose errors name nothing. */
const receivers = ['string', 'duration', 'timestamp'];

/** No function with that name takes the arguments. */
export function overloadError(
  call: CallExpression,
  candidates: readonly CelOverload[],
  values: readonly CelValue[],
): CelRuntimeError {
  const [{ name } = { name: '' }] = candidates;
  const [first = null] = values;
  const kinds = firstKinds[name];
  if (patternOf(call)?.kind === 'literal' || ['contains', 'startsWith', 'endsWith'].includes(name))
    return noSuchOverload();
  if (kinds !== undefined && ![...kinds, ...receivers].includes(runtimeKind(first))) {
    return new CelRuntimeError(`no such overload: ${name}`);
  }
  if (kinds !== undefined || name === '' || /^[_!@]/.test(name)) return noSuchOverload();
  return new CelRuntimeError(`no such overload: ${name}(${values.map(typeNameOf).join(', ')})`);
}
