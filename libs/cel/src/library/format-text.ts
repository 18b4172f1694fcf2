import { type CelValue, runtimeKind, TypeValue, typeNameOf, UintValue } from '../values/cel-value.ts';
import { compareStrings } from '../values/equality.ts';
import { ListValue } from '../values/list-value.ts';
import { isKey, MapValue } from '../values/map-value.ts';
import { type Meter, unmetered } from '../values/meter.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { doubleText, fixedText, groupedText, scientificText } from './double-text.ts';
import { keyText } from './entries.ts';
import { type Clause, replaceClauses } from './format-clauses.ts';

const radixes: Readonly<Record<string, number>> = { b: 2, o: 8, d: 10 };

/** `"%s is %d".format([…])`. Throws `CelRuntimeError` where text and arguments do not fit. */
export function formatText(text: string, args: ListValue, meter: Meter = unmetered): string {
  return replaceClauses(
    text,
    args.length,
    (clause) => clauseText(clause, args.at(clause.index) ?? null, meter),
    'evaluation',
  );
}

function clauseText({ verb, precision, kinds, error }: Clause, value: CelValue, meter: Meter): string {
  if (!kinds.includes(runtimeKind(value))) throw error(typeNameOf(value));
  if (verb === 's') return plainText(value, meter);
  if (verb === 'f' || verb === 'e') {
    if (typeof value === 'string' && !/^(NaN|-?Infinity)$/.test(value)) throw error('string');
    // cel-go passes the precision of `%e` as its width.
    return verb === 'f' ? groupedText(Number(value), precision) : scientificText(Number(value)).padStart(precision);
  }
  const digits =
    typeof value === 'string' || value instanceof Uint8Array
      ? Buffer.from(value).toString('hex')
      : BigInt(value instanceof UintValue ? value.value : (value as bigint | boolean)).toString(radixes[verb] ?? 16);
  return verb === 'X' ? digits.toUpperCase() : digits;
}

function plainText(value: CelValue, meter: Meter): string {
  if (typeof value === 'object') meter();
  if (value instanceof ListValue) return `[${[...value].map((item) => literalText(item, meter)).join(', ')}]`;
  if (value instanceof MapValue) return mapText(value, meter);
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  return value instanceof TypeValue ? value.typeName : keyText(value);
}

function mapText(map: MapValue, meter: Meter): string {
  const entries = [...map.entries()].map(([key, value]) => {
    if (!isKey(key)) throw unprintable(`map key of type ${typeNameOf(key)}`);
    return [literalText(key, meter), literalText(value, meter)] as const;
  });
  entries.sort(([a], [b]) => compareStrings(a, b));
  return `{${entries.map((entry) => entry.join(':')).join(', ')}}`;
}

/** Inside a list or a map, values look like CEL. */
function literalText(value: CelValue, meter: Meter): string {
  const kind = runtimeKind(value);
  if (typeof value === 'number') return Number.isFinite(value) ? fixedText(value, 6) : `"${doubleText(value)}"`;
  if (kind === 'optional' || kind === 'opaque' || kind === 'object') throw unprintable(typeNameOf(value));
  const text = plainText(value, meter);
  if (kind === 'string' || kind === 'bytes') return (kind === 'bytes' ? 'b' : '') + JSON.stringify(text);
  return kind === 'timestamp' || kind === 'duration' ? `${kind}("${text}")` : text;
}

function unprintable(what: string): CelRuntimeError {
  return new CelRuntimeError(`error during formatting: no formatting function for ${what}`);
}
