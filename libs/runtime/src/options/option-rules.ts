import { inspect } from 'node:util';
import { didYouMean } from '../text/did-you-mean.ts';
import type { Milliseconds } from '../time/clock.ts';
import { formatDuration, parseDurationWithDays } from '../time/duration.ts';

/** What is wrong with an option, as a sentence that names it. */
export interface OptionProblem {
  readonly message: string;
}

/** Returns the problems of a value. `path` names the value: `settings.apiserver`. */
export type OptionRule = (value: unknown, path: string) => OptionProblem[];

/** A rule for each option of a type, so that the compiler reports a missing one. */
export type OptionRules<Options = Record<string, unknown>> = Readonly<Record<keyof Options, OptionRule>>;

const shownLengthMax = 60;
const anObject = that('an object', isObject);

/** The rules for `checkOptions`. An option that is `undefined` counts as left out, and passes. */
export const rule = {
  that,
  /** For an option that is checked where it is used. */
  any: ((): OptionProblem[] => []) as OptionRule,
  string: that('a string', (value) => typeof value === 'string'),
  boolean: that('true or false', (value) => typeof value === 'boolean'),
  function: that('a function', (value) => typeof value === 'function'),

  integer: (min: number, max = 2 ** 48): OptionRule =>
    inTurn(
      that(`an integer of at least ${min}`, (value) => Number.isInteger(value) && Number(value) >= min),
      that(`at most ${max}`, (value) => Number(value) <= max),
    ),

  duration: (min: Milliseconds = 0): OptionRule =>
    that(
      `a duration ${min > 0 ? `of at least "${formatDuration(min)}"` : 'such as "30s"'}, or milliseconds`,
      (value) => {
        const length = typeof value === 'string' ? parseDurationWithDays(value) : value;
        return typeof length === 'number' && length >= min;
      },
    ),

  oneOf(known: readonly (string | number)[]): OptionRule {
    const isKnown = that(`one of ${known.join(', ')}`, (value) => known.includes(value as string));
    const names = known.filter((one) => typeof one === 'string');
    return (value, path) =>
      isKnown(value, path).map(({ message }) => ({ message: message + didYouMean(value, names) }));
  },

  array: (item: OptionRule): OptionRule =>
    inTurn(that('an array', Array.isArray), (items, path) =>
      (items as unknown[]).flatMap((one, index) => item(one, `${path}[${index}]`)),
    ),

  /** An object with any names. */
  record: (expected: string, item: OptionRule): OptionRule =>
    inTurn(that(expected, isObject), (value, path) =>
      Object.entries(value as object).flatMap(([name, one]) => item(one, `${path}.${name}`)),
    ),

  /** An object with only these names. `noun` is what messages call them. */
  object: (rules: OptionRules, { noun = 'option', required = [] as readonly string[] } = {}): OptionRule =>
    inTurn(anObject, (value, path) => {
      const given = Object.entries(value as object).flatMap(([name, one]) => (one === undefined ? [] : [name]));
      return [
        ...unknownNames(path, given, Object.keys(rules), noun),
        ...valueProblems(value as object, rules, `${path}.`),
        ...required.filter((name) => !given.includes(name)).map((name) => ({ message: `${path} needs ${name}` })),
      ];
    }),

  inTurn,
};

/** `expected` completes "… must be". */
function that(expected: string, holds: (value: unknown) => boolean): OptionRule {
  return (value, path) => (holds(value) ? [] : [{ message: `${path} must be ${expected}, not ${shownValue(value)}` }]);
}

/** `second` sees only values that pass `first`. */
function inTurn(first: OptionRule, second: OptionRule): OptionRule {
  return (value, path) => {
    const problems = first(value, path);
    return problems.length > 0 ? problems : second(value, path);
  };
}

export function unknownNames(
  subject: string,
  given: readonly string[],
  known: readonly string[],
  noun = 'option',
): OptionProblem[] {
  return given
    .filter((name) => !known.includes(name))
    .map((name) => ({
      message: `${subject} has no ${noun} ${shownValue(name)}; it has ${known.join(', ') || 'none'}${didYouMean(name, known)}`,
    }));
}

export function valueProblems(options: object, rules: OptionRules, prefix: string): OptionProblem[] {
  return Object.entries(options).flatMap(([name, value]) =>
    value !== undefined && Object.hasOwn(rules, name) ? (rules[name]?.(value, prefix + name) ?? []) : [],
  );
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** A value for a message, cut where it is long. */
export function shownValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text = typeof value === 'string' ? JSON.stringify(value) : inspect(value, { depth: 0, breakLength: Infinity });
  return text.length > shownLengthMax ? `${text.slice(0, shownLengthMax)}…` : text;
}
