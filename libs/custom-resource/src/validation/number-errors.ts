import { type FieldError, goFloat, invalidValue, type KubernetesRelease } from '@orrery/api';
import { goTypeName } from '@orrery/cel';
import { isIntOrString, type Schema } from '../schema/schema-node.ts';
import { notInRange, outOfBounds } from './value-errors.ts';

type JsonNumber = number | bigint;

const keywords = [
  ['multipleOf', 'MultipleOf'],
  ['minimum', 'Minimum boundary'],
  ['maximum', 'Maximum boundary'],
] as const;

/** Upstream compares an integer with the whole part of each bound, so that 0 passes `minimum: 0.5` and 1 fails `multipleOf: 0.5`. */
export function numberErrors(
  value: JsonNumber,
  schema: Schema,
  path: string,
  release: KubernetesRelease,
): FieldError[] {
  const checksCapacity = release.has('crdNumberFormats');
  const errors = checksCapacity ? capacityErrors(value, schema, 'Checked', path) : [];
  for (const [keyword, subject] of keywords) {
    const given = schema[keyword];
    if (given === undefined) continue;
    const misfits = checksCapacity ? capacityErrors(given, schema, subject, path) : [];
    const bound = misfits.length === 0 && goTypeName(value) === 'int64' ? BigInt(Math.trunc(given)) : given;
    errors.push(
      ...misfits,
      ...(keyword === 'multipleOf'
        ? factorErrors(value, bound, path)
        : boundErrors(value, bound, keyword, schema, path)),
    );
  }
  return errors;
}

function boundErrors(
  value: JsonNumber,
  bound: JsonNumber,
  keyword: 'minimum' | 'maximum',
  schema: Schema,
  path: string,
): FieldError[] {
  const [low, high, isExclusive, word] =
    keyword === 'minimum'
      ? [bound, value, schema.exclusiveMinimum, 'greater']
      : [value, bound, schema.exclusiveMaximum, 'less'];
  if (isExclusive ? low < high : low <= high) return [];
  return [outOfBounds(path, value, `should be ${word} than ${isExclusive ? '' : 'or equal to '}${boundText(bound)}`)];
}

function factorErrors(value: JsonNumber, factor: JsonNumber, path: string): FieldError[] {
  if (factor <= 0)
    return [
      invalidValue(
        path || '<nil>',
        Number(factor),
        `factor MultipleOf declared for ${path} must be positive: ${factor}`,
      ),
    ];
  return isMultiple(value, factor) ? [] : [outOfBounds(path, value, `should be a multiple of ${boundText(factor)}`)];
}

function isMultiple(value: JsonNumber, factor: JsonNumber): boolean {
  if (typeof factor === 'bigint') return BigInt(value) % factor === 0n;
  return isNearlyWhole(factor < 1 ? Number(value) * (1 / factor) : Number(value) / factor);
}

/** Upstream forgives a rounding error only above a positive whole number. */
export function isNearlyWhole(value: number): boolean {
  const whole = Math.trunc(value);
  return Number.isSafeInteger(whole) && (value === whole || (whole > 0 && (value - whole) / (value + whole) < 1e-9));
}

function boundText(bound: JsonNumber): string {
  return typeof bound === 'bigint' ? String(bound) : goFloat(bound);
}

/** Does a number fit into the type and format? Upstream asks that of the bounds as well, whenever there is a number to check. */
function capacityErrors(value: number | bigint, schema: Schema, subject: string, path: string): FieldError[] {
  const { type, format } = schema;
  if (isIntOrString(schema)) return [];
  if (type === 'number') {
    const fits = format !== 'float' || Number.isFinite(Math.fround(Number(value)));
    return fits ? [] : [notInRange(path, subject, type, format)];
  }
  if (type !== 'integer') return [];
  const bits = format === 'int32' ? 32 : 64;
  const isWhole = typeof value === 'bigint' || Number.isInteger(value);
  const fits = isWhole && BigInt.asIntN(bits, BigInt(value)) === BigInt(value);
  return fits ? [] : [notInRange(path, subject, type, bits === 32 || format === 'int64' ? format : undefined)];
}
