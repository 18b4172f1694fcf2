import { type Field, field } from '@orrery/operator';
import {
  formatDuration,
  type Milliseconds,
  type OptionRule,
  parseDuration,
  reportProblems,
  rule,
} from '@orrery/runtime';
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
  reportProblems(ruleOf(schema)(value, path), ChaosError);
}

function ruleOf(schema: Schema): OptionRule {
  const { type, items, properties, required, maxItems = Infinity } = schema;
  if (schema.enum) return rule.oneOf(schema.enum);
  switch (type) {
    case 'string':
      return stringRule(schema);
    case 'integer':
    case 'number':
      return numberRule(schema);
    case 'boolean':
      return rule.boolean;
    case 'array':
      return rule.inTurn(
        rule.that(`a list of up to ${maxItems} items`, (value) => Array.isArray(value) && value.length <= maxItems),
        rule.array(items ? ruleOf(items) : rule.any),
      );
    default: {
      if (properties === undefined) return rule.record('an object', rule.any);
      const rules = Object.fromEntries(Object.entries(properties).map(([name, one]) => [name, ruleOf(one)]));
      return rule.object(rules, { noun: 'field', required });
    }
  }
}

function stringRule({ pattern, maxLength = Infinity }: Schema): OptionRule {
  const fits = (value: unknown): value is string => typeof value === 'string' && value.length <= maxLength;
  if (pattern !== durationPattern) return rule.that(`a text of up to ${maxLength} characters`, fits);
  return rule.that('a duration such as 30s', (value) => fits(value) && new RegExp(pattern).test(value));
}

function numberRule({ type, minimum = -Infinity, maximum = Infinity }: Schema): OptionRule {
  const isNumber = (value: unknown): value is number =>
    type === 'number' ? typeof value === 'number' : Number.isInteger(value);
  const expected = `${type === 'number' ? 'a number' : 'a whole number'} from ${minimum} to ${maximum}`;
  return rule.that(expected, (value) => isNumber(value) && value >= minimum && value <= maximum);
}
