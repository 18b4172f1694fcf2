import { goJson } from '../errors/go-json.ts';
import { goQuote } from '../errors/go-quote.ts';
import { isJsonObject } from '../patch/json-value.ts';
import { ManagedFieldsError } from './managed-fields-error.ts';

/**
 * One step of a path, in the form of FieldsV1 with the JSON parts in canonical form, so that equal steps are equal texts: `f:<field name>`,
 * `k:<key fields of a list item>`, `v:<value of a set item>`, `i:<index>`.
 */
export type PathElement = string;

/** From the object down; never empty in a set. */
export type FieldPath = readonly PathElement[];

export function fieldElement(name: string): PathElement {
  const known = fieldElements.get(name);
  if (known !== undefined) return known;
  const element = `f:${name}`;
  if (name.length > keptNameMax) return element;
  if (fieldElements.size === fieldElementsMax) fieldElements.clear();
  fieldElements.set(name, element);
  return element;
}

/**
 * Steps by field name. Objects of a kind have the same few names, and a text that has been the key of an object before is found there many
 * times faster than one made anew.
 */
const fieldElements = new Map<string, PathElement>();
const fieldElementsMax = 4_096;
/** Characters; users give longer names to labels and data, kinds give none to fields. */
const keptNameMax = 64;

/** `fields` in any order. */
export function keyElement(fields: readonly (readonly [name: string, value: unknown])[]): PathElement {
  const sorted = fields.length < 2 ? fields : [...fields].sort(([a], [b]) => (a < b ? -1 : 1));
  return `k:{${sorted.map(([name, value]) => `${goJson(name)}:${goJson(value)}`).join(',')}}`;
}

export function valueElement(value: unknown): PathElement {
  return `v:${goJson(value)}`;
}

/** A path of field names. */
export function fieldPath(...names: readonly string[]): FieldPath {
  return names.map(fieldElement);
}

/** The key of most list items: one name with a plain text. It is canonical as it stands, and such keys are in the order of their texts. */
const plainKey = /^k:\{"\w+":"[\w./-]*"\}$/;

/** Reads a key of FieldsV1. `undefined` for a kind of step that this version does not know. Throws `ManagedFieldsError`. */
export function parseElement(text: string): PathElement | undefined {
  if (text.startsWith('f:') || plainKey.test(text)) return text;
  if (text.length < 2) throw new ManagedFieldsError('key must be 2 characters long:');
  if (text[1] !== ':') throw new ManagedFieldsError(`missing colon: ${text}`);
  switch (text[0]) {
    case 'k': {
      const fields = jsonOf(text) ?? {};
      if (!isJsonObject(fields)) throw new ManagedFieldsError(`parsing key as path element: ${text}`);
      return keyElement(Object.entries(fields));
    }
    case 'v':
      return valueElement(jsonOf(text));
    case 'i':
      if (!/^i:-?\d+$/.test(text)) throw new ManagedFieldsError(`invalid index: ${text}`);
      return text;
    default:
      return undefined;
  }
}

/** Sorts by `compareElements` in place, and reads the JSON of each step once. */
export function sortElements(elements: PathElement[]): PathElement[] {
  if (elements.length < 2) return elements;
  if (elements.every((element) => element[0] === 'f' || plainKey.test(element))) return elements.sort();
  const read = new Map<PathElement, unknown>();
  const readOnce = (element: PathElement): unknown => {
    if (!read.has(element)) read.set(element, jsonOf(element));
    return read.get(element);
  };
  return elements.sort((a, b) => compareElements(a, b, readOnce));
}

/** Orders steps as FieldsV1 does: field names, keys, values, indexes. */
export function compareElements(a: PathElement, b: PathElement, read = jsonOf): number {
  if (a === b) return 0;
  if (a[0] !== b[0]) return kinds.indexOf(a[0] ?? '') - kinds.indexOf(b[0] ?? '');
  switch (a[0]) {
    case 'k':
      if (plainKey.test(a) && plainKey.test(b)) return a < b ? -1 : 1;
      return compareKeys(read(a) as object, read(b) as object);
    case 'v':
      return compareValues(read(a), read(b));
    case 'i':
      return Number(a.slice(2)) - Number(b.slice(2));
    default:
      return a < b ? -1 : 1;
  }
}

/** A path as messages show it: `.spec.containers[name="web"].image`, `.metadata.finalizers[="x"]`. */
export function pathText(path: FieldPath): string {
  return path.map(elementText).join('');
}

export function elementText(element: PathElement): string {
  const content = element.slice(2);
  switch (element[0]) {
    case 'k': {
      const fields = Object.entries(jsonOf(element) as object);
      return `[${fields.map(([name, value]) => `${name}=${valueText(value)}`).join(',')}]`;
    }
    case 'v':
      return `[=${valueText(jsonOf(element))}]`;
    case 'i':
      return `[${content}]`;
    default:
      return `.${content}`;
  }
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(valueText).join(',')}]`;
  if (typeof value === 'string') return goQuote(value);
  if (typeof value !== 'object' || value === null) return String(value);
  return Object.entries(value)
    .map(([name, field]) => `${name}=${valueText(field)}`)
    .join('');
}

const kinds = ['f', 'k', 'v', 'i'];

function jsonOf(element: string): unknown {
  try {
    return JSON.parse(element.slice(2));
  } catch (cause) {
    throw new ManagedFieldsError(`parsing key as path element: ${element}`, { cause });
  }
}

function compareKeys(a: object, b: object): number {
  const [left, right] = [Object.entries(a), Object.entries(b)];
  for (const [index, [name, value]] of left.entries()) {
    const other = right[index];
    if (other === undefined) return 1;
    if (name !== other[0]) return name < other[0] ? -1 : 1;
    const order = compareValues(value, other[1]);
    if (order !== 0) return order;
  }
  return left.length - right.length;
}

/** Numbers before texts before booleans before everything else. */
function compareValues(a: unknown, b: unknown): number {
  const order = typeRank(a) - typeRank(b);
  if (order !== 0) return order;
  if (typeof a === 'number' || typeof a === 'bigint') return a === b ? 0 : a < (b as number) ? -1 : 1;
  if (typeof a === 'boolean') return Number(a) - Number(b);
  const [left, right] = typeof a === 'string' ? [a, b as string] : [JSON.stringify(a), JSON.stringify(b)];
  return left === right ? 0 : left < right ? -1 : 1;
}

function typeRank(value: unknown): number {
  const rank = ['number', 'string', 'boolean'].indexOf(typeof value === 'bigint' ? 'number' : typeof value);
  return rank < 0 ? 3 : rank;
}
