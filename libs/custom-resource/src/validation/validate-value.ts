import {
  canonicalJson,
  currentRelease,
  defaultRelease,
  type FieldError,
  fieldErrorText,
  findingsMax,
  forbiddenField,
  type KubernetesRelease,
  runAtOnce,
  type Sliced,
  shownErrors,
} from '@orrery/api';
import { boundedRegex, goTypeName } from '@orrery/cel';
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
import { isNearlyWhole, numberErrors } from './number-errors.ts';
import { matchesPattern } from './pattern-match.ts';
import { type OldValue, oldField, oldItems, UnchangedValues } from './unchanged-values.ts';
import { smallStepsPerStep, ValidationBudget, ValidationTooCostlyError } from './validation-budget.ts';
import {
  compositeFailure,
  fewerThan,
  forbiddenProperty,
  longerThan,
  missing,
  moreThan,
  notInEnum,
  outOfBounds,
  shorterThan,
  wrongType,
} from './value-errors.ts';

/** What a schema finds wrong with its own default. Upstream ignores `x-kubernetes-int-or-string` here. */
export function validateDefaultValue(schema: Schema, budget: ValidationBudget): FieldError[] {
  return runAtOnce(new ValueValidation(budget, currentRelease(), false).errors(schema.default, schema, ''));
}

/** What a schema finds wrong with a value, in upstream's order and words. `path` is where the value stands in its object; `old`: before an update. */
export function validateValueSliced(
  value: unknown,
  schema: Schema,
  path = '',
  old?: OldValue,
  release = defaultRelease,
): Sliced<FieldError[]> {
  return new ValueValidation(new ValidationBudget(), release, true).errors(value, schema, path, old);
}

/** `matched` counts the checks that held, as upstream does: of several schemas that failed, the one that came closest is shown. */
class Verdict {
  /** As many as a response can show, and some more. */
  readonly errors: FieldError[] = [];
  matched = 0;

  add(errors: readonly FieldError[], matched = 0): void {
    this.matched += matched;
    if (errors.length > 0 && this.errors.length < findingsMax) this.errors.push(...errors.slice(0, findingsMax));
  }

  merge({ errors, matched }: Verdict): void {
    this.add(errors, matched);
  }
}

class ValueValidation {
  private readonly unchanged = new UnchangedValues();

  constructor(
    private readonly budget: ValidationBudget,
    private readonly release: KubernetesRelease,
    private readonly knowsIntOrString: boolean,
  ) {}

  *errors(value: unknown, schema: Schema, path: string, old?: OldValue): Sliced<FieldError[]> {
    try {
      const { errors } = yield* this.node(value, schema, path, old);
      const byText = new Map(shownErrors(errors).map((error) => [fieldErrorText(error), error]));
      return [...byText.values()];
    } catch (error) {
      if (error instanceof ValidationTooCostlyError) return [forbiddenField(path || '<nil>', error.message)];
      throw error;
    }
  }

  /** An unchanged value has no errors. The schemas in `allOf` and its like see no old value. */
  *node(value: unknown, schema: Schema, path: string, old?: OldValue): Sliced<Verdict> {
    this.budget.spend(stepsOf(value, schema));
    if (this.budget.endsSlice()) yield;
    const verdict = new Verdict();
    const wrongTypes = typeErrors(value, schema, path, this.knowsIntOrString);
    verdict.add(wrongTypes, wrongTypes.length === 0 ? 1 : 0);
    if (value !== null) {
      const isTyped = schema.type !== undefined || schema.format !== undefined || isIntOrString(schema);
      verdict.matched += commonMatches + (isTyped ? 1 : 0);
      if (schema.anyOf || schema.oneOf || schema.allOf || schema.not)
        yield* this.junctors(value, schema, path, verdict);
      if (typeof value === 'string') yield* this.text(value, schema, path, verdict);
      else if (typeof value === 'number' || typeof value === 'bigint')
        verdict.add(numberErrors(value, schema, path, this.release), 2);
      else if (Array.isArray(value)) yield* this.list(value, schema, path, old, verdict);
    }
    verdict.add(enumErrors(value, schema, path, this.budget));
    if (isJsonObject(value)) yield* this.object(value, schema, path, old, verdict);
    if (!isValid(verdict) && old !== undefined && this.unchanged.has(value, old)) verdict.errors.length = 0;
    return verdict;
  }

  private *text(text: string, schema: Schema, path: string, verdict: Verdict): Sliced<void> {
    const { pattern, format } = schema;
    const errors = lengthErrors(text, schema, path, this.release);
    if (errors.length === 0 && pattern && !(yield* matchesPattern(text, pattern))) {
      errors.push(outOfBounds(path, text, `should match '${pattern}'`));
    }
    verdict.add(errors, 1);
    const check = format === undefined ? undefined : formatCheck(format);
    if (check) verdict.add(check(text) ? [] : [wrongType(path, format ?? '', text)], 1);
  }

  private *list(
    list: readonly unknown[],
    schema: Schema,
    path: string,
    old: OldValue | undefined,
    verdict: Verdict,
  ): Sliced<void> {
    const { minItems, maxItems } = schema;
    const items = itemsOf(schema);
    if (items) {
      const before = oldItems(old);
      for (const [i, item] of list.entries())
        verdict.merge(yield* this.node(item, items, `${path}[${i}]`, before(item)));
    }
    if (minItems !== undefined && list.length < minItems) {
      verdict.add([fewerThan(path, list.length, minItems, 'items', this.release)]);
    }
    if (maxItems !== undefined && list.length > maxItems) verdict.add([moreThan(path, list.length, maxItems)]);
    verdict.matched += 2;
  }

  private *object(
    object: JsonObject,
    schema: Schema,
    path: string,
    old: OldValue | undefined,
    verdict: Verdict,
  ): Sliced<void> {
    verdict.add(countErrors(object, schema, path, this.release), 1);
    const names = Object.keys(object);
    this.budget.spend((names.length + (schema.required?.length ?? 0)) / 2);
    for (const name of names) {
      const known = propertyOf(schema, name) ?? valueSchemaOf(schema);
      if (known)
        verdict.merge(
          yield* this.node(
            object[name],
            known,
            known === schema.additionalProperties ? `${path}.${name}` : childPath(path, name),
            oldField(old, name),
          ),
        );
      else if (valuesOf(schema) === false) verdict.add([forbiddenProperty(path, name)]);
    }
    const absent = (schema.required ?? []).filter((name) => !Object.hasOwn(object, name));
    verdict.add(absent.map((name) => missing(childPath(path, name))));
  }

  private *junctors(value: unknown, schema: Schema, path: string, verdict: Verdict): Sliced<void> {
    const failure = (text: string) => verdict.add([compositeFailure(path, text)]);
    if (schema.anyOf?.length) {
      const { validCount, best } = yield* this.alternatives(value, schema.anyOf, path);
      if (validCount === 0) failure('must validate at least one schema (anyOf)');
      verdict.merge(best);
    }
    if (schema.oneOf?.length) {
      const { validCount, best } = yield* this.alternatives(value, schema.oneOf, path);
      if (validCount === 0) failure('must validate one and only one schema (oneOf). Found none valid');
      if (validCount <= 1) verdict.merge(best);
      else failure(`must validate one and only one schema (oneOf). Found ${validCount} valid alternatives`);
    }
    if (schema.allOf?.length) {
      const { validCount, all } = yield* this.alternatives(value, schema.allOf, path);
      verdict.merge(all);
      if (validCount < schema.allOf.length)
        failure(`must validate all the schemas (allOf)${validCount === 0 ? '. None validated' : ''}`);
    }
    if (schema.not && isValid(yield* this.node(value, schema.not, path))) {
      failure('must not validate the schema (not)');
    }
  }

  private *alternatives(value: unknown, schemas: readonly Schema[], path: string): Sliced<Alternatives> {
    const all = new Verdict();
    let best: Verdict | undefined;
    let validCount = 0;
    for (const schema of schemas) {
      const verdict = yield* this.node(value, schema, path);
      if (!best || (validCount === 0 && (isValid(verdict) || verdict.matched > best.matched))) best = verdict;
      if (isValid(verdict)) validCount += 1;
      all.merge(verdict);
    }
    return { validCount, best: best ?? all, all };
  }
}

/** A summary, not each verdict: there may be thousands for each value. */
interface Alternatives {
  readonly validCount: number;
  /** The first valid one, or else the one that came closest. */
  readonly best: Verdict;
  readonly all: Verdict;
}

/** What upstream counts for any value but null: one each for looking at its type, junctors and enum, and one more for the junctors. */
const commonMatches = 4;

/** Of the checks of one value itself, without its parts and its enum. */
function stepsOf(value: unknown, { pattern, format, minLength, maxLength }: Schema): number {
  if (typeof value !== 'string') return 1;
  const reads = format === undefined && minLength === undefined && maxLength === undefined ? 0 : 1;
  return 1 + (value.length * (reads + (pattern ? boundedRegex(pattern).programSize() : 0))) / smallStepsPerStep;
}

function isValid({ errors }: Verdict): boolean {
  return errors.length === 0;
}

/** The name of a JSON value's type, with integers apart from other numbers. */
function typeNameOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'bigint') return 'integer';
  if (typeof value === 'number') return goTypeName(value) === 'int64' ? 'integer' : 'number';
  return typeof value;
}

/** A format stands for the type in the text, and frees texts and lists from being of it. */
function typeErrors(value: unknown, schema: Schema, path: string, knowsIntOrString: boolean): FieldError[] {
  const wanted = knowsIntOrString && isIntOrString(schema) ? ['integer', 'string'] : schema.type ? [schema.type] : [];
  const { format = '' } = schema;
  if (wanted.length === 0 && format === '') return [];
  const found = typeNameOf(value);
  if (wanted.includes(found) || (found === 'integer' && wanted.includes('number'))) return [];
  if (typeof value === 'number' && wanted.includes('integer') && isNearlyWhole(value)) return [];
  const wrong = [wrongType(path, wanted.join(','), found)];
  if (found === 'null') return wanted.length === 0 || schema.nullable === true ? [] : wrong;
  if (format === '') return wrong;
  if (found === 'string' || found === 'array') return wanted.some((type) => numericTypes.has(type)) ? wrong : [];
  const foundFormat = formatsOfNumbers[found] ?? '';
  return foundFormat === format ? wrong : [wrongType(path, format, foundFormat)];
}

const numericTypes: ReadonlySet<string> = new Set(['integer', 'number']);
const formatsOfNumbers: Readonly<Record<string, string>> = { integer: 'int64', number: 'float64' };

function lengthErrors(
  text: string,
  { minLength, maxLength }: Schema,
  path: string,
  release: KubernetesRelease,
): FieldError[] {
  if (minLength === undefined && maxLength === undefined) return [];
  let length = 0;
  for (const _ of text) length += 1;
  if (maxLength !== undefined && length > maxLength) return [longerThan(path, maxLength)];
  if (minLength !== undefined && length < minLength) return [shorterThan(path, text, minLength, release)];
  return [];
}

/** Upstream converts a number to the type of each allowed value, and never accepts `null`. */
function enumErrors(value: unknown, { enum: allowed }: Schema, path: string, budget: ValidationBudget): FieldError[] {
  if (!allowed?.length) return [];
  const known = enums.getOrInsertComputed(allowed, () => ({
    texts: new Set(allowed.map(canonicalJson)),
    error: notInEnum('', null, allowed),
  }));
  const text = canonicalJson(value);
  budget.spend(text.length / (typeof value === 'object' ? 5 : smallStepsPerStep));
  const isAllowed = known.texts.has(text) || (typeof value === 'number' && known.texts.has(convertedText(value)));
  return isAllowed && value !== null ? [] : [{ ...known.error, field: path || '<nil>', badValue: value }];
}

/** Go makes an integer of a fraction, and a character of an integer. */
function convertedText(value: number): string {
  const isCodePoint = Number.isInteger(value) && value >= 0 && value <= 0x10ffff;
  return canonicalJson(isCodePoint ? String.fromCodePoint(value) : Math.trunc(value));
}

/** Made once for each enum: both it and the list of values to check may be long. */
const enums = new WeakMap<readonly unknown[], { readonly texts: ReadonlySet<string>; readonly error: FieldError }>();

function countErrors(
  object: JsonObject,
  { minProperties, maxProperties }: Schema,
  path: string,
  release: KubernetesRelease,
): FieldError[] {
  if (minProperties === undefined && maxProperties === undefined) return [];
  const count = Object.keys(object).length;
  const errors: FieldError[] = [];
  if (minProperties !== undefined && count < minProperties) {
    errors.push(fewerThan(path, count, minProperties, 'properties', release));
  }
  if (maxProperties !== undefined && count > maxProperties) errors.push(moreThan(path, count, maxProperties));
  return errors;
}
