import { Findings } from '../errors/findings.ts';
import { requestSizeMax } from '../limits/json-size.ts';
import { closingQuote } from '../limits/too-many-values.ts';
import { type InexactInteger, isInexactInteger } from './inexact-integers.ts';
import { jsonSyntaxFault } from './json-syntax-fault.ts';

/** Objects and lists inside of each other. */
export const nestingMax = requestSizeMax.depth;

/** A parsed text, with the fields that it gives more than once. */
export interface StrictJson {
  readonly value: unknown;
  /** Paths like `spec.containers[0].image`, each once, in the order of the text; as many as `Findings` keeps. */
  readonly duplicateFields: readonly string[];
  /** Integers that `value` does not hold as the text gives them. */
  readonly inexactIntegers: readonly InexactInteger[];
  /** By path, the whole numbers that Go does not read as integers: `2.0`, `1e2`, and those beyond 64 bits. */
  readonly floatLiterals?: ReadonlyMap<string, string> | undefined;
}

/** Longer paths are left out of `floatLiterals`: comparing them would cost more than the request. */
export const floatPathLengthMax = 512;

/** May match inside a string too. */
const unusualNumber = /(?:^|[\s:,[])-?(?:\d{16}|\d+(?:\.0+|(?:\.\d+)?[eE][-+]?\d+)[\s,}\]])/;

/** Parses JSON and finds repeated fields, of which `JSON.parse` silently takes the last. Throws `SyntaxError` in Go's words. */
export function parseJsonStrict(text: string): StrictJson {
  const value = parsed(text);
  const plain = keysOfText(text) === keysOf(value) && !unusualNumber.test(text);
  return { value, ...(plain ? { duplicateFields: [], inexactIntegers: [] } : findingsIn(text)) };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(/\\u[dD]/.test(text) ? withoutLoneSurrogates(text) : text);
  } catch (cause) {
    throw new SyntaxError(jsonSyntaxFault(text), { cause });
  }
}

/** Go reads half of a character, as from a string that was cut, as U+FFFD. */
function withoutLoneSurrogates(text: string): string {
  return text.replace(/\\\\|\\ud[89ab]..\\ud[c-f]|\\(u)d[89a-f][\da-f]{2}/gi, (found, u) => (u ? `\\${u}fffd` : found));
}

/** Keys of all objects in a value: as many as in its text, unless some stand there twice. Throws `SyntaxError` for what is too deep. */
function keysOf(value: unknown, depth = 1): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (depth > nestingMax) throw new SyntaxError(`exceeded max depth of ${nestingMax}`);
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += keysOf(item, depth + 1);
  else for (const key in value) count += 1 + keysOf((value as Readonly<Record<string, unknown>>)[key], depth + 1);
  return count;
}

const quote = 0x22;

const colon = 0x3a;
const blank = 0x20;

/** Strings with a colon behind them, in a text that is known to be JSON. */
function keysOfText(text: string): number {
  let count = 0;
  for (let start = text.indexOf('"'); start >= 0;) {
    const end = closingQuote(text, start);
    let behind = end + 1;
    while (text.charCodeAt(behind) <= blank) behind += 1;
    if (text.charCodeAt(behind) === colon) count += 1;
    start = text.charCodeAt(behind) === quote ? behind : text.indexOf('"', behind);
  }
  return count;
}

/** An object or list that the scan stands in. */
interface Frame {
  /** How often each has come; `undefined` for a list. */
  readonly keys: Map<string, number> | undefined;
  readonly path: string;
  key: string;
  index: number;
}

/** One pass over the tokens of a text that is known to be JSON. */
function findingsIn(text: string): Omit<StrictJson, 'value'> {
  const duplicates = new Findings();
  const inexactIntegers: InexactInteger[] = [];
  const floats = new Findings<[path: string, literal: string]>();
  const frames: Frame[] = [];
  let awaitsKey = false;
  for (const token of tokensOf(text)) {
    const frame = frames.at(-1);
    if (token === '{' || token === '[') {
      const keys = token === '{' ? new Map<string, number>() : undefined;
      frames.push({ keys, path: frame ? placeOf(frame) : '', key: '', index: 0 });
      awaitsKey = token === '{';
    } else if (token === '}' || token === ']') {
      frames.pop();
      awaitsKey = false;
    } else if (token === ',') {
      if (frame && !frame.keys) frame.index++;
      awaitsKey = frame?.keys !== undefined;
    } else if (isInexactInteger(token)) {
      inexactIntegers.push({ path: frame ? placeOf(frame) : '', text: token });
    } else if (frame && isWholeFloat(token)) {
      floats.add([placeOf(frame), token]);
    } else if (awaitsKey && frame?.keys) {
      frame.key = JSON.parse(token) as string;
      const before = frame.keys.get(frame.key) ?? 0;
      if (before === 1) duplicates.add(placeOf(frame));
      frame.keys.set(frame.key, before + 1);
      awaitsKey = false;
    }
  }
  const floatLiterals = new Map(floats.items.filter(([path]) => path.length <= floatPathLengthMax));
  return {
    duplicateFields: [...new Set(duplicates.items)],
    inexactIntegers,
    ...(floatLiterals.size > 0 && { floatLiterals }),
  };
}

function isWholeFloat(token: string): boolean {
  const number = Number(token);
  return Number.isInteger(number) && (/[.eE]/.test(token) || Math.abs(number) >= 2 ** 63);
}

/** Strings, numbers, brackets and commas. A pattern for whole strings would overflow the stack on a long one. */
function* tokensOf(text: string): Iterable<string> {
  const start = /["{}[\],]|-?\d[\d.eE+-]*/g;
  for (let found = start.exec(text); found !== null; found = start.exec(text)) {
    if (found[0] === '"') start.lastIndex = closingQuote(text, found.index) + 1;
    yield text.slice(found.index, start.lastIndex);
  }
}

function placeOf({ keys, path, key, index }: Frame): string {
  if (!keys) return `${path}[${index}]`;
  return path === '' ? key : `${path}.${key}`;
}
