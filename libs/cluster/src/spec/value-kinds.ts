import { resolve } from 'node:path';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ConfigFile, TextFile } from './cluster-spec.ts';
import { choiceOf, listed, numberOf } from './option-values.ts';

/** How a field's value is written as a flag and in a file. `label` is the name by which the user gave it. */
export interface ValueKind<T> {
  /** For the manual and for messages: `a list of strings`. */
  readonly type: string;
  readonly schema: object;
  /** Whether a value from a file has this type. */
  accepts(value: unknown): boolean;
  /** From a word for each time that the flag is given. Throws `UsageError`. */
  parse(words: readonly string[], label: string): T;
  /** The reverse. A switch that is on has the word `true`. */
  words(value: T): string[];
  /** A word with its paths resolved from `directory`. */
  absolute?(word: string, directory: string): string;
  readonly flag?: 'switch' | 'repeated';
  /** The value names a file, or is its content. */
  readonly file?: 'document' | 'text';
}

/** Returns the word in its canonical form. Throws `UsageError`. */
export type WordCheck = (word: string, label: string) => string;

const unchecked: WordCheck = (word) => word;
const isText = (value: unknown) => typeof value === 'string';

export function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function text(check = unchecked): ValueKind<string> {
  return {
    type: 'a string',
    schema: { type: 'string' },
    accepts: isText,
    parse: ([word = ''], label) => check(word, label),
    words: (value) => [String(value)],
  };
}

/** YAML reads `1.35` and `1000000` as numbers. */
export function textOrNumber(check: WordCheck): ValueKind<string> {
  const accepts = (value: unknown) => isText(value) || typeof value === 'number';
  return { ...text(check), schema: { type: ['string', 'number'] }, accepts };
}

export function choice<const T extends string>(...allowed: readonly T[]): ValueKind<T> {
  return {
    type: allowed.join(' or '),
    schema: { enum: allowed },
    accepts: isText,
    parse: ([word = ''], label) => choiceOf(label, word, allowed),
    words: (value) => [value],
  };
}

export function integer(minimum: number, maximum: number): ValueKind<number> {
  return {
    type: 'a whole number',
    schema: { type: 'integer', minimum, maximum },
    accepts: (value) => typeof value === 'number',
    parse: ([word = ''], label) => numberOf(label, word, minimum, maximum),
    words: (value) => [String(value)],
  };
}

export const onOff: ValueKind<boolean> = {
  type: 'true or false',
  schema: { type: 'boolean' },
  accepts: (value) => typeof value === 'boolean',
  parse: ([word = ''], label) => choiceOf(label, word, ['on', 'off']) === 'on',
  words: (value) => [value ? 'on' : 'off'],
};

export const toggle: ValueKind<boolean> = {
  ...onOff,
  flag: 'switch',
  parse: (words) => words.length > 0,
  words: (value) => (value ? ['true'] : []),
};

/** `--NAME=false` turns it off. */
export const toggleOnByDefault: ValueKind<boolean> = {
  ...toggle,
  parse: ([word]) => word !== 'false',
  words: (value) => [String(value)],
};

/** Its flag is given once for each item. */
export function repeated(check = unchecked): ValueKind<readonly string[]> {
  return {
    type: 'a list of strings',
    schema: { type: 'array', items: { type: 'string' } },
    flag: 'repeated',
    accepts: (value) => Array.isArray(value) && value.every(isText),
    parse: (words, label) => words.map((word) => check(word, label)),
    words: (items) => [...items],
  };
}

/** Its flag separates the items with commas. */
export function list(check = unchecked, split = listed): ValueKind<readonly string[]> {
  return {
    ...repeated(),
    flag: undefined,
    parse: ([word = ''], label) => split(word).map((item) => check(item, label)),
    words: (items) => [items.join()],
  };
}

export const configFile: ValueKind<ConfigFile> = {
  type: 'a path, or the document',
  schema: { type: ['string', 'object'] },
  file: 'document',
  accepts: (value) => isText(value) || isMap(value),
  parse: ([path = '']) => path,
  words: pathWords,
  absolute: (path, directory) => path && resolve(directory, path),
};

export const textFile: ValueKind<TextFile> = {
  type: 'a path, or {text: …}',
  schema: {
    type: ['string', 'object'],
    properties: { text: { type: 'string' } },
    required: ['text'],
    additionalProperties: false,
  },
  file: 'text',
  accepts: (value) => isText(value) || (isMap(value) && Object.keys(value).join() === 'text' && isText(value.text)),
  parse: ([path = '']) => path,
  words: pathWords,
  absolute: configFile.absolute,
};

/** A flag cannot carry a file's content. */
function pathWords(file: ConfigFile): string[] {
  return typeof file === 'string' ? [file] : [];
}

/** A check that rejects words for which `isValid` is false. */
export function mustBe(expected: string, isValid: (word: string) => boolean): WordCheck {
  return (word, label) => {
    if (isValid(word)) return word;
    throw new UsageError(`${label} must be ${expected}, not "${word}"`);
  };
}

/** A check by a parser that throws. */
export function parsedBy(parse: (word: string, label: string) => unknown): WordCheck {
  return (word, label) => {
    parse(word, label);
    return word;
  };
}
