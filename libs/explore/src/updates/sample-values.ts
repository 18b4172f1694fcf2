import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '@orrery/api/objects';

/** The keywords of a CRD's schema that decide which values are worth a try. */
export interface Schema {
  readonly type?: string;
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly required?: readonly string[];
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-int-or-string'?: boolean;
}

const enumValuesMax = 4;
const byFormat: Readonly<Record<string, readonly string[]>> = {
  'date-time': ['2030-01-01T00:00:00Z', '2031-01-01T00:00:00Z'],
  date: ['2030-01-01', '2031-01-01'],
  duration: ['1m', '2m'],
  byte: ['b25l', 'dHdv'],
};
/** Schemas seldom say what a string is for. Addresses are ones that cannot resolve, because the operator may connect to them. */
const byName: readonly (readonly [RegExp, readonly string[]])[] = [
  [/(interval|timeout|duration|period|ttl)$/i, ['1m', '2m']],
  [/(schedule|cron)$/i, ['0 0 1 1 *', '0 0 2 1 *']],
  [/pullPolicy$/i, ['Always', 'IfNotPresent']],
  [/(url|uri|endpoint)$/i, ['http://one.invalid', 'http://two.invalid']],
  [/(host|address|server)$/i, ['one.invalid', 'two.invalid']],
];

/** A few values other than `current`, the simplest first. The API server has the last word on whether they are valid. */
export function sampleValues(schema: Schema, name: string, current?: unknown): unknown[] {
  return candidates(schema, name, current).filter((value) => !isDeepStrictEqual(value, current));
}

function candidates(schema: Schema, name: string, current: unknown): readonly unknown[] {
  if (schema.enum) return schema.enum.slice(0, enumValuesMax);
  if (schema['x-kubernetes-int-or-string']) return typeof current === 'string' ? [incremented(current)] : [1, 2];
  switch (schema.type) {
    case 'boolean':
      return [true, false];
    case 'integer':
    case 'number': {
      const { minimum = 0, maximum = Infinity } = schema;
      const next = (typeof current === 'number' ? current : Math.max(0, minimum)) + 1;
      return [...new Set([Math.min(next, maximum), Math.min(Math.max(0, minimum), maximum)])];
    }
    case 'string':
      if (schema.format && Object.hasOwn(byFormat, schema.format)) return byFormat[schema.format] ?? [];
      return (
        byName.find(([pattern]) => pattern.test(name))?.[1] ??
        (/\d/.test(String(current)) ? [incremented(String(current))] : ['one', 'two'])
      );
    case 'array':
      return sampleValues(schema.items ?? {}, name).map((item) => [...(Array.isArray(current) ? current : []), item]);
    default:
      return objects(schema, name, isRecord(current) ? current : {});
  }
}

function objects(
  { additionalProperties, properties = {}, required = [] }: Schema,
  name: string,
  current: object,
): unknown[] {
  if (typeof additionalProperties === 'object') {
    const key = /^(limits|requests)$/.test(name) ? 'ephemeral-storage' : 'explored';
    return sampleValues(additionalProperties, key).map((value) => ({ ...current, [key]: value }));
  }
  const needed = required.map((field) => [
    field,
    Reflect.get(current, field) ?? sampleValues(properties[field] ?? {}, field)[0],
  ]);
  return [Object.fromEntries(needed)];
}

/** `10Gi` → `11Gi`, `redis:6.2` → `redis:6.3`. */
function incremented(text: string): string {
  return text.replace(/\d+(?=\D*$)/, (digits) => String(Number(digits) + 1));
}
