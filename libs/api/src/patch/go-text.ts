import { goFloat } from '../errors/go-number.ts';
import { goQuote } from '../errors/go-quote.ts';
import { isJsonArray, isJsonObject, type JsonValue } from './json-value.ts';

/** A value as upstream's messages show it: `map[a:1 b:[x y]]`, `<nil>`. */
export function goText(value: JsonValue | undefined): string {
  if (value === null || value === undefined) return '<nil>';
  if (isJsonArray(value)) return `[${value.map(goText).join(' ')}]`;
  if (!isJsonObject(value)) return scalarText(value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${entries.map(([key, child]) => `${key}:${goText(child)}`).join(' ')}]`;
}

/** A patch, or another value of JSON, as an error about it shows it. */
export function patchText(patch: unknown): string {
  return goText(patch as JsonValue);
}

/** Go's `%#v`. */
export function goSyntax(value: unknown): string {
  if (value === null) return 'interface {}(nil)';
  if (isJsonArray(value)) return `[]interface {}{${value.map(goSyntax).join(', ')}}`;
  if (!isJsonObject(value)) return typeof value === 'string' ? goQuote(value) : scalarText(value);
  const fields = Object.keys(value)
    .sort()
    .map((key) => `${goQuote(key)}:${goSyntax(value[key])}`);
  return `map[string]interface {}{${fields.join(', ')}}`;
}

/** Go's `%T`. */
export function goTypeOf(value: unknown): string {
  if (value === null || value === undefined) return '<nil>';
  if (typeof value === 'object') return Array.isArray(value) ? '[]interface {}' : 'map[string]interface {}';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'bool';
  return isFloat(value) ? 'float64' : 'int64';
}

function isFloat(value: unknown): value is number {
  return typeof value === 'number' && !(Number.isInteger(value) && Math.abs(value) < 2 ** 63);
}

function scalarText(value: unknown): string {
  return isFloat(value) ? goFloat(value) : String(value);
}
