import type { AnyValue, KeyValue } from './generated/otlp/common.ts';

/** Protobuf parsers limit nesting, commonly to 100 messages, and each level of an object takes three. */
const depthMax = 16;

/** Any JSON value. `null` becomes the empty value, and what is nested too deeply the text `…`. */
export function anyValue(value: unknown, depth = 0): AnyValue {
  if (typeof value === 'string') return { value: { $case: 'stringValue', value } };
  if (typeof value === 'boolean') return { value: { $case: 'boolValue', value } };
  if (typeof value === 'number')
    return {
      value: Number.isSafeInteger(value)
        ? { $case: 'intValue', value: BigInt(value) }
        : { $case: 'doubleValue', value },
    };
  if (typeof value !== 'object' || value === null) return { value: undefined };
  if (depth === depthMax) return anyValue('…');
  if (Array.isArray(value))
    return { value: { $case: 'arrayValue', value: { values: value.map((item) => anyValue(item, depth + 1)) } } };
  return { value: { $case: 'kvlistValue', value: { values: keyValues(value as Record<string, unknown>, depth + 1) } } };
}

/** Attributes that are `undefined` are left out. */
export function keyValues(attributes: Readonly<Record<string, unknown>>, depth = 0): KeyValue[] {
  const pairs: KeyValue[] = [];
  for (const [key, value] of Object.entries(attributes))
    if (value !== undefined) pairs.push({ key, value: anyValue(value, depth) });
  return pairs;
}

/** Of milliseconds since the Unix epoch; a fraction is kept to the microsecond. */
export function unixNanos(milliseconds: number): bigint {
  return BigInt(Math.round(milliseconds * 1000)) * 1000n;
}
