import { canonicalJson, type FieldError, fieldErrorText, findingsMax, forbiddenField, shownErrors } from '@orrery/api';
import { boundedRegex } from '@orrery/cel';
import {
  childPath,
  isIntOrString,
  isJsonObject,
  itemsOf,
  type JsonObject,
  propertyOf,
  type Schema,
  valueSchemaOf,
  valuesOf,
} from '../schema/schema-node.ts';
import { formatCheck } from './formats.ts';
import { type OldValue, oldField, oldItems, UnchangedValues } from './unchanged-values.ts';
import { smallStepsPerStep, ValidationBudget, ValidationTooCostlyError } from './validation-budget.ts';
import {
  compositeFailure,
  forbiddenProperty,
  longerThan,
  missing,
  moreThan,
  notInEnum,
  notInRange,
  outOfBounds,
  wrongType,
} from './value-errors.ts';

/** What a schema finds wrong with a value, in upstream's order and words. `path` is where the value stands in its object; `old`: before an update. */
export function validateValue(
  value: unknown,
  schema: Schema,
  path = '',
  old?: OldValue,
  budget = new ValidationBudget(),
): FieldError[] {
  try {
    const { errors } = new ValueValidation(budget).node(value, schema, path, old);
    const byText = new Map(shownErrors(errors).map((error) => [fieldErrorText(error), error]));
    return [...byText.values()];
  } catch (error) {
    if (error instanceof ValidationTooCostlyError) return [forbiddenField(path || '<nil>', error.message)];
    throw error;
  }
}

/** `matched` counts the checks that held, as upstream does: of several schemas that failed, the one that came closest is shown. */
interface Verdict {
  readonly errors: readonly FieldError[];
  readonly matched: number;
}

class ValueValidation {
  private readonly unchanged = new UnchangedValues();

  constructor(private readonly budget: ValidationBudget) {}

  node(value: unknown, schema: Schema, path: string, old: OldValue | undefined): Verdict {
    const verdict = this.part(value, schema, path, old);
    const isForgiven = !isValid(verdict) && old !== undefined && this.unchanged.has(value, old);
    return isForgiven ? { ...verdict, errors: [] } : verdict;
  }

  /** By one of the schemas for the value: `allOf` and its like have several. */
  private part(value: unknown, schema: Schema, path: string, old: OldValue | undefined): Verdict {
    this.budget.spend(stepsOf(value, schema));
    const type = typeVerdict(value, schema, path);
    const common = { errors: enumErrors(value, schema, path, this.budget), matched: 0 };
    if (value === null) return merged([type, common]);
    const verdicts = [
      type,
      this.junctors(value, schema, path, old),
      ...this.contents(value, schema, path, old),
      common,
    ];
    if (isJsonObject(value)) verdicts.push(this.object(value, schema, path, old));
    const { errors, matched } = merged(verdicts);
    const isTyped = schema.type !== undefined || schema.format !== undefined || isIntOrString(schema);
    return { errors, matched: matched + verdicts.length + (isTyped ? 1 : 0) };
  }

  private contents(value: unknown, schema: Schema, path: string, old: OldValue | undefined): Verdict[] {
    if (typeof value === 'string') {
      const text = { errors: textErrors(value, schema, path), matched: 0 };
      const check = schema.format === undefined ? undefined : formatCheck(schema.format);
      if (!check) return [text];
      return [text, { errors: check(value) ? [] : [wrongType(path, schema.format ?? '', value)], matched: 0 }];
    }
    if (typeof value === 'number' || typeof value === 'bigint') {
      return [{ errors: numberErrors(value, schema, path), matched: 1 }];
    }
    return Array.isArray(value) ? [this.list(value, schema, path, old)] : [];
  }

  private list(list: readonly unknown[], schema: Schema, path: string, old: OldValue | undefined): Verdict {
    const { minItems, maxItems } = schema;
    const items = itemsOf(schema);
    const before = oldItems(items && old);
    const { errors, matched } = merged(
      items ? list.map((item, i) => this.node(item, items, `${path}[${i}]`, before(item))) : [],
    );
    if (minItems !== undefined && list.length < minItems) {
      errors.push(outOfBounds(path, list.length, `should have at least ${minItems} items`));
    }
    if (maxItems !== undefined && list.length > maxItems) errors.push(moreThan(path, list.length, maxItems));
    return { errors, matched: matched + 1 };
  }

  private object(object: JsonObject, schema: Schema, path: string, old: OldValue | undefined): Verdict {
    const verdicts: Verdict[] = [{ errors: countErrors(object, schema, path), matched: 0 }];
    const names = Object.keys(object);
    this.budget.spend((names.length + (schema.required?.length ?? 0)) / 2);
    for (const name of names) {
      const known = propertyOf(schema, name) ?? valueSchemaOf(schema);
      if (known) verdicts.push(this.node(object[name], known, childPath(path, name), oldField(old, name)));
      else if (valuesOf(schema) === false) verdicts.push({ errors: [forbiddenProperty(path, name)], matched: 0 });
    }
    const absent = (schema.required ?? []).filter((name) => !Object.hasOwn(object, name));
    return merged([...verdicts, { errors: absent.map((name) => missing(childPath(path, name))), matched: 0 }]);
  }

  private junctors(value: unknown, schema: Schema, path: string, old: OldValue | undefined): Verdict {
    if (!schema.anyOf && !schema.oneOf && !schema.allOf && !schema.not) return oneMatch;
    const verdicts: Verdict[] = [oneMatch];
    const failure = (text: string) => verdicts.push({ errors: [compositeFailure(path, text)], matched: 0 });
    const alternatives = (schemas: readonly Schema[]) => schemas.map((other) => this.part(value, other, path, old));
    if (schema.anyOf?.length) {
      const found = alternatives(schema.anyOf);
      if (!found.some(isValid)) failure('must validate at least one schema (anyOf)');
      verdicts.push(found.find(isValid) ?? closest(found));
    }
    if (schema.oneOf?.length) {
      const found = alternatives(schema.oneOf);
      const [first, ...others] = found.filter(isValid);
      if (!first) failure('must validate one and only one schema (oneOf). Found none valid');
      else if (others.length > 0) {
        failure(`must validate one and only one schema (oneOf). Found ${others.length + 1} valid alternatives`);
      }
      if (others.length === 0) verdicts.push(first ?? closest(found));
    }
    if (schema.allOf?.length) {
      const found = alternatives(schema.allOf);
      verdicts.push(merged(found));
      const isNone = !found.some(isValid);
      if (!found.every(isValid)) failure(`must validate all the schemas (allOf)${isNone ? '. None validated' : ''}`);
    }
    if (schema.not && isValid(this.part(value, schema.not, path, old))) failure('must not validate the schema (not)');
    return merged(verdicts);
  }
}

const oneMatch: Verdict = { errors: [], matched: 1 };

/** Of the checks of one value itself, without its parts and its enum. */
function stepsOf(value: unknown, { pattern, format, minLength, maxLength }: Schema): number {
  if (typeof value !== 'string') return 1;
  const reads = format === undefined && minLength === undefined && maxLength === undefined ? 0 : 1;
  return 1 + (value.length * (reads + (pattern ? boundedRegex(pattern).programSize() : 0))) / smallStepsPerStep;
}

function isValid({ errors }: Verdict): boolean {
  return errors.length === 0;
}

/** Keeps as many errors as a response can show. */
function merged(verdicts: readonly Verdict[]): { errors: FieldError[]; matched: number } {
  const errors: FieldError[] = [];
  let matched = 0;
  for (const verdict of verdicts) {
    matched += verdict.matched;
    if (verdict.errors.length > 0 && errors.length < findingsMax) errors.push(...verdict.errors.slice(0, findingsMax));
  }
  return { errors, matched };
}

function closest(verdicts: readonly Verdict[]): Verdict {
  return verdicts.reduce((best, verdict) => (verdict.matched > best.matched ? verdict : best));
}

/** The name of a JSON value's type, with integers apart from other numbers. */
function typeNameOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'bigint') return 'integer';
  if (typeof value === 'number') return Number.isInteger(value) ? 'integer' : 'number';
  return typeof value;
}

function typeVerdict(value: unknown, schema: Schema, path: string): Verdict {
  const errors = typeErrors(value, schema, path);
  return { errors, matched: errors.length === 0 ? 1 : 0 };
}

/** A format stands for the type in the text, and frees texts and lists from being of it. */
function typeErrors(value: unknown, schema: Schema, path: string): FieldError[] {
  const wanted = isIntOrString(schema) ? ['integer', 'string'] : schema.type ? [schema.type] : [];
  const { format = '' } = schema;
  if (wanted.length === 0 && format === '') return [];
  const found = typeNameOf(value);
  if (wanted.includes(found) || (found === 'integer' && wanted.includes('number'))) return [];
  const wrong = [wrongType(path, wanted.join(','), found)];
  if (found === 'null') return wanted.length === 0 || schema.nullable === true ? [] : wrong;
  if (format === '') return wrong;
  if (found === 'string' || found === 'array') return wanted.some((type) => numericTypes.has(type)) ? wrong : [];
  const foundFormat = formatsOfNumbers[found] ?? '';
  return foundFormat === format ? wrong : [wrongType(path, format, foundFormat)];
}

const numericTypes: ReadonlySet<string> = new Set(['integer', 'number']);
const formatsOfNumbers: Readonly<Record<string, string>> = { integer: 'int64', number: 'float64' };

function textErrors(text: string, schema: Schema, path: string): FieldError[] {
  const { minLength, maxLength, pattern } = schema;
  const needsLength = minLength !== undefined || maxLength !== undefined;
  const length = needsLength ? [...text].length : 0;
  if (maxLength !== undefined && length > maxLength) return [longerThan(path, maxLength)];
  if (minLength !== undefined && length < minLength) {
    return [outOfBounds(path, text, `should be at least ${minLength} chars long`)];
  }
  if (pattern && !boundedRegex(pattern).test(text)) {
    return [outOfBounds(path, text, `should match '${pattern}'`)];
  }
  return [];
}

function numberErrors(number: number | bigint, schema: Schema, path: string): FieldError[] {
  const { minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf } = schema;
  const value = Number(number);
  const errors = capacityErrors(number, schema, 'Checked', path);
  if (multipleOf !== undefined) {
    errors.push(...capacityErrors(multipleOf, schema, 'MultipleOf', path));
    if (!isMultiple(value, multipleOf)) {
      errors.push(outOfBounds(path, value, `should be a multiple of ${multipleOf}`));
    }
  }
  if (minimum !== undefined) {
    errors.push(...capacityErrors(minimum, schema, 'Minimum boundary', path));
    if (exclusiveMinimum ? value <= minimum : value < minimum) {
      errors.push(
        outOfBounds(path, value, `should be greater than ${exclusiveMinimum ? '' : 'or equal to '}${minimum}`),
      );
    }
  }
  if (maximum !== undefined) {
    errors.push(...capacityErrors(maximum, schema, 'Maximum boundary', path));
    if (exclusiveMaximum ? value >= maximum : value > maximum) {
      errors.push(outOfBounds(path, value, `should be less than ${exclusiveMaximum ? '' : 'or equal to '}${maximum}`));
    }
  }
  return errors;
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

function isMultiple(value: number, factor: number): boolean {
  return Number.isInteger(factor < 1 ? value * (1 / factor) : value / factor);
}

/** Upstream wants `null` among the values also where the field is nullable. */
function enumErrors(value: unknown, { enum: allowed }: Schema, path: string, budget: ValidationBudget): FieldError[] {
  if (!allowed) return [];
  const known = enums.get(allowed) ?? {
    texts: new Set(allowed.map(canonicalJson)),
    error: notInEnum('', null, allowed),
  };
  enums.set(allowed, known);
  const text = canonicalJson(value);
  budget.spend(text.length / (typeof value === 'object' ? 5 : smallStepsPerStep));
  return known.texts.has(text) ? [] : [{ ...known.error, field: path || '<nil>', badValue: value }];
}

/** Made once for each enum: both it and the list of values to check may be long. */
const enums = new WeakMap<readonly unknown[], { readonly texts: ReadonlySet<string>; readonly error: FieldError }>();

function countErrors(object: JsonObject, { minProperties, maxProperties }: Schema, path: string): FieldError[] {
  if (minProperties === undefined && maxProperties === undefined) return [];
  const count = Object.keys(object).length;
  const errors: FieldError[] = [];
  if (minProperties !== undefined && count < minProperties) {
    errors.push(outOfBounds(path, count, `should have at least ${minProperties} properties`));
  }
  if (maxProperties !== undefined && count > maxProperties) errors.push(moreThan(path, count, maxProperties));
  return errors;
}
