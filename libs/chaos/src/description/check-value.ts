import { type Field, field } from '@orrery/operator';
import { formatDuration, type Milliseconds, parseDuration } from '@orrery/runtime';
import { faultLimits } from '@orrery/service';
import { ChaosError } from './chaos-error.ts';

/** The keywords that the fields of faults and experiments use. */
interface Schema {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly pattern?: string;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

const durationPattern = '^-?([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$';

export function durationField(description: string) {
  return field.string({ pattern: durationPattern, maxLength: 32 }).optional().describe(description);
}

export function textField(description: string, maxLength = 253) {
  return field.string({ maxLength }).optional().describe(description);
}

/** A duration of a checked description; `otherwise` where it is left out. */
export function millisecondsOf(duration: string | undefined, otherwise: Milliseconds = 0): Milliseconds {
  return duration === undefined ? otherwise : Math.round(parseDuration(duration) ?? otherwise);
}

/** Throws `ChaosError` unless each duration lies between `minimum` and the longest fault. */
export function checkDurations(durations: Readonly<Record<string, string | undefined>>, minimum: Milliseconds): void {
  for (const [name, duration] of Object.entries(durations)) {
    const length = millisecondsOf(duration, minimum);
    if (length >= minimum && length <= faultLimits.durationMax) continue;
    throw new ChaosError(`${name} must be from ${formatDuration(minimum)} to 1h, not ${duration}`);
  }
}

/** Holds a value to the schema that the API server has for it, where no API server has seen it. Throws `ChaosError`. */
export function checkValue({ schema }: Pick<Field, 'schema'>, value: unknown, path: string): void {
  const { properties, required = [], items } = schema as Schema;
  const problem = problemOf(schema, value);
  if (problem !== undefined) throw new ChaosError(`${path} must be ${problem}, not ${shown(value)}`);
  if (items && Array.isArray(value)) {
    for (const [index, item] of value.entries()) checkValue({ schema: { ...items } }, item, `${path}[${index}]`);
  }
  if (properties === undefined) return;
  const given = new Map(Object.entries(value as object).filter(([, one]) => one !== undefined));
  for (const [name, one] of given) {
    if (Object.hasOwn(properties, name)) checkValue({ schema: { ...properties[name] } }, one, `${path}.${name}`);
    else throw new ChaosError(`${path} has no field ${shown(name)}; there are ${Object.keys(properties).join(', ')}`);
  }
  const missing = required.find((name) => !given.has(name));
  if (missing !== undefined) throw new ChaosError(`${path} needs ${missing}`);
}

/** What the value would have to be; `undefined` where it is. */
function problemOf(schema: Schema, value: unknown): string | undefined {
  const { type, minimum = -Infinity, maximum = Infinity, maxLength = Infinity, maxItems = Infinity } = schema;
  const unless = (holds: boolean, problem: string) => (holds ? undefined : problem);
  if (schema.enum) return unless(schema.enum.includes(value as string), `one of ${schema.enum.join(', ')}`);
  switch (type) {
    case 'string':
      if (schema.pattern === durationPattern) {
        const isDuration =
          typeof value === 'string' && value.length <= maxLength && new RegExp(durationPattern).test(value);
        return unless(isDuration, 'a duration such as 30s');
      }
      return unless(typeof value === 'string' && value.length <= maxLength, `a text of up to ${maxLength} characters`);
    case 'integer':
    case 'number': {
      const isNumber = typeof value === 'number' && (type === 'number' || Number.isInteger(value));
      const name = type === 'number' ? 'a number' : 'a whole number';
      return unless(isNumber && value >= minimum && value <= maximum, `${name} from ${minimum} to ${maximum}`);
    }
    case 'boolean':
      return unless(typeof value === 'boolean', 'true or false');
    case 'array':
      return unless(Array.isArray(value) && value.length <= maxItems, `a list of up to ${maxItems} items`);
    default:
      return unless(typeof value === 'object' && value !== null && !Array.isArray(value), 'an object');
  }
}

/** A value for a message, cut where it is long. */
export function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
