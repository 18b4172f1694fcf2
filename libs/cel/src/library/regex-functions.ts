import { errorMessage } from '@orrery/runtime';
import type { RE2JS } from 're2js';
import type { CallExpression, Expression } from '../syntax/expression.ts';
import { types } from '../types/cel-type.ts';
import { ListValue } from '../values/list-value.ts';
import type { Meter } from '../values/meter.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { boundedRegex } from './bounded-regex.ts';
import { type CelLibrary, fn, method } from './cel-function.ts';

const { bool, int, string } = types;
/** RE2 throughout: a hostile pattern takes linear time. */
export const regexFunctions: CelLibrary = [
  fn('matches', 'matches', [string, string], bool, matches),
  method('matches', 'matches_string', [string, string], bool, matches),
  method('find', 'string_find_string', [string, string], string, (text: string, pattern: string, meter: Meter) => {
    const matcher = paidRegex(pattern, text, meter).matcher(text);
    return matcher.find() ? (matcher.group() ?? '') : '';
  }),
  method(
    'findAll',
    'string_find_all_string',
    [string, string],
    types.list(string),
    (text: string, pattern: string, meter: Meter) => findAll(text, pattern, -1n, meter),
  ),
  method('findAll', 'string_find_all_string_int', [string, string, int], types.list(string), findAll),
];

/** The argument that is a pattern, where the function has one. */
export function patternOf({ name, target, args }: CallExpression): Expression | undefined {
  return regexFunctions.some((overload) => overload.name === name) ? args[target ? 0 : 1] : undefined;
}

/** What is wrong with a pattern, or `undefined`. */
export function regexProblem(pattern: string): string | undefined {
  try {
    regexOf(pattern);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

function matches(text: string, pattern: string, meter: Meter): boolean {
  return paidRegex(pattern, text, meter, '').matcher(text).find();
}

function findAll(text: string, pattern: string, countMax: bigint, meter: Meter): ListValue {
  const found: string[] = [];
  const matcher = paidRegex(pattern, text, meter).matcher(text);
  let lastEnd = -1;
  while ((countMax < 0n || BigInt(found.length) < countMax) && matcher.find()) {
    // Go skips an empty match right after another match, and inside a character.
    const end = matcher.end();
    if (end !== lastEnd && (text.codePointAt(end - 1) ?? 0) <= 0xffff) found.push(matcher.group() ?? '');
    lastEnd = end;
  }
  return ListValue.of(found);
}

/** Upstream's cost goes by the length of a pattern; counted repetitions can make it a thousand times the work. */
function paidRegex(pattern: string, text: string, meter: Meter, errorPrefix = 'Illegal regex: '): RE2JS {
  const regex = regexOf(pattern, errorPrefix);
  meter((Math.max(0, regex.programSize() - 10 * pattern.length - 10) * (text.length + 20)) / 50);
  return regex;
}

function regexOf(pattern: string, errorPrefix = ''): RE2JS {
  try {
    return boundedRegex(pattern);
  } catch (error) {
    throw new CelRuntimeError(
      `${errorPrefix}error parsing regexp: ${errorMessage(error).replace(/^error parsing regexp: /, '')}`,
    );
  }
}
