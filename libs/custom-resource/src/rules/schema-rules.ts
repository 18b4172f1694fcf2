import {
  type ApiObject,
  defaultRelease,
  duplicateValue,
  type FieldError,
  fieldErrorText,
  findingsMax,
  forbiddenField,
  invalidField,
  invalidValue,
  type KubernetesRelease,
  required,
  runAtOnce,
  type Sliced,
  type ValidationRule,
} from '@orrery/api';
import {
  type Activation,
  CelRuntimeError,
  CostBudget,
  CostExceededError,
  OptionalValue,
  valueOfSchema,
} from '@orrery/cel';
import { resolveFieldPath } from '../schema/resolve-field-path.ts';
import {
  celSchemaOf,
  childPath,
  isEmbedded,
  isJsonObject,
  itemsOf,
  keyPath,
  propertyOf,
  type Schema,
  valueSchemaOf,
} from '../schema/schema-node.ts';
import { type OldValue, oldField, oldItems, UnchangedValues } from '../validation/unchanged-values.ts';
import { type CompiledRule, compileRules } from './compiled-rules.ts';

/** Upstream's limits in cel-go's units: of one rule, and of all rules for one object. */
const ruleCostMax = 1_000_000;
const objectCostMax = 10_000_000;
/** Cost between two pauses, which come only between rules; starting a rule counts as `ruleStartCost`. */
const sliceCost = 20_000;
const ruleStartCost = 20;
const messageBytesMax = 5 * 1024;

/** The `x-kubernetes-validations` of a schema, compiled. */
export class SchemaRules {
  private constructor(
    private readonly root: RuleNode,
    private readonly release: KubernetesRelease,
  ) {}

  /** `undefined` where the schema has none. */
  static of(schema: Schema, release = defaultRelease): SchemaRules | undefined {
    const root = ruleNode(schema, true, new Map());
    return root && new SchemaRules(root, release);
  }

  /** `old`: before an update. What is unchanged may go on breaking rules that came later, with a warning. */
  *validate(object: ApiObject, old: ApiObject | undefined, warn?: (text: string) => void): Sliced<FieldError[]> {
    const run = new RuleRun(this.release);
    yield* run.node(this.root, object, old && { value: old, schema: this.root.schema }, '', false);
    for (const error of run.ratcheted) warn?.(fieldErrorText(error));
    return run.errors;
  }
}

/** Checks the defaults of a schema against its rules, within the cost limit of one object. */
export class DefaultRules {
  private readonly run: RuleRun;
  private readonly nodes = new Map<Schema, RuleNode | undefined>();

  constructor(release: KubernetesRelease) {
    this.run = new RuleRun(release, false);
  }

  /** A default must pass as an unchanged value, and as a new one. */
  validate(schema: Schema, path: string): FieldError[] {
    const { run } = this;
    const node = ruleNode(schema, false, this.nodes);
    for (const old of [{ value: schema.default, schema }, undefined])
      if (node && run.errors.length === 0) runAtOnce(run.node(node, schema.default, old, path, false));
    return run.errors.splice(0);
  }
}

/** A schema node with rules in it or below it. */
interface RuleNode {
  readonly schema: Schema;
  readonly isRoot: boolean;
  readonly rules: readonly CompiledRule[];
  readonly properties: ReadonlyMap<string, RuleNode>;
  readonly values: RuleNode | undefined;
  readonly items: RuleNode | undefined;
}

function ruleNode(schema: Schema, isRoot: boolean, known: Map<Schema, RuleNode | undefined>): RuleNode | undefined {
  if (known.has(schema)) return known.get(schema);
  const properties = new Map<string, RuleNode>();
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    const node = ruleNode(property, false, known);
    if (node) properties.set(name, node);
  }
  const values = valueSchemaOf(schema);
  const items = itemsOf(schema);
  const node = {
    schema,
    isRoot: isRoot || isEmbedded(schema),
    rules: compileRules(schema, isRoot),
    properties,
    values: values && ruleNode(values, false, known),
    items: items && ruleNode(items, false, known),
  };
  const isNeeded = node.rules.length > 0 || properties.size > 0 || node.values || node.items;
  return known.set(schema, isNeeded ? node : undefined).get(schema);
}

/** A part of an object that rules are about. */
interface RuledValue {
  readonly value: unknown;
  readonly schema: Schema;
  readonly path: string;
  readonly isForgiven: boolean;
}

/** One object on its way through all rules. */
class RuleRun {
  readonly errors: FieldError[] = [];
  readonly ratcheted: FieldError[] = [];
  private readonly unchanged = new UnchangedValues();
  private spent = 0;
  private spentInSlice = 0;
  private exhausted = false;

  constructor(
    private readonly release: KubernetesRelease,
    private readonly ratchets = true,
  ) {}

  *node(node: RuleNode, value: unknown, old: OldValue | undefined, path: string, unchanged: boolean): Sliced<void> {
    if (value === null || value === undefined || this.exhausted) return;
    const same = unchanged || (this.ratchets && old !== undefined && this.unchanged.has(value, old));
    if (node.rules.length > 0) yield* this.rules(node, value, old, path, same);
    if (Array.isArray(value)) yield* this.items(node, value, old, path, same);
    else if (isJsonObject(value)) yield* this.fields(node, value, old, path, same);
  }

  private *items(
    { items }: RuleNode,
    list: readonly unknown[],
    old: OldValue | undefined,
    path: string,
    same: boolean,
  ): Sliced<void> {
    if (!items) return;
    const before = oldItems(old);
    for (const [i, item] of list.entries()) yield* this.node(items, item, before(item), `${path}[${i}]`, same);
  }

  private *fields(
    node: RuleNode,
    object: Record<string, unknown>,
    old: OldValue | undefined,
    path: string,
    same: boolean,
  ): Sliced<void> {
    if (node.properties.size === 0 && !node.values) return;
    for (const name of Object.keys(object)) {
      const isProperty = propertyOf(node.schema, name) !== undefined;
      const below = isProperty ? node.properties.get(name) : node.values;
      if (!below) continue;
      const at = isProperty ? childPath(path, name) : keyPath(path, name);
      yield* this.node(below, object[name], oldField(old, name), at, same);
    }
  }

  private *rules(
    { rules, schema, isRoot }: RuleNode,
    value: unknown,
    old: OldValue | undefined,
    path: string,
    same: boolean,
  ): Sliced<void> {
    const celSchema = celSchemaOf(schema);
    const self = () => valueOfSchema(value, celSchema, isRoot);
    const isOld = old !== undefined && old.value !== null && old.value !== undefined;
    const before = isOld ? () => valueOfSchema(old.value, celSchema, isRoot) : undefined;
    for (const compiled of rules) {
      if (this.exhausted) return;
      this.spentInSlice += ruleStartCost;
      if (this.spentInSlice > sliceCost) {
        this.spentInSlice = 0;
        yield;
      }
      const { rule, usesOldSelf } = compiled;
      if (usesOldSelf && before === undefined && !rule.optionalOldSelf) continue;
      const oldSelf = rule.optionalOldSelf ? () => optionalOf(before?.()) : before;
      const activation: Activation = { self, ...(oldSelf !== undefined && { oldSelf }) };
      // An unchanged value may go on breaking a rule, unless the rule is about the change itself.
      this.run(compiled, activation, { value, schema, path, isForgiven: same && !usesOldSelf });
    }
  }

  private run(compiled: CompiledRule, activation: Activation, ruled: RuledValue): void {
    const { rule, program, problem } = compiled;
    const { schema, path, isForgiven } = ruled;
    const at = path === '' ? '<nil>' : path;
    const failed = (detail: string) => this.errors.push(invalidValue(at, schema.type ?? '', detail));
    if (rule.rule.trim() === '') return;
    if (!program) return void failed(`rule compile error: ${problem ?? ''}`);
    const budget = new CostBudget(ruleCostMax);
    try {
      const holds = program.evaluate(activation, budget);
      if (!this.charge(budget)) return void failed(outOfBudget);
      if (holds === true || (isForgiven && this.ratcheted.length >= findingsMax)) return;
    } catch (error) {
      if (!(error instanceof CelRuntimeError)) throw error;
      return void failed(this.charge(budget) ? this.failureText(error, rule) : outOfBudget);
    }
    const field = rule.fieldPath ? pathOf(rule.fieldPath, schema, path) : at;
    const shown = this.release.has('celRuleErrorsShowValues') ? ruled.value : (schema.type ?? '');
    const found = isForgiven ? this.ratcheted : this.errors;
    found.push(findingOf(rule, field, shown, this.message(compiled, activation) ?? messageOf(rule)));
    if (this.exhausted) failed(outOfBudget);
  }

  private failureText(error: CelRuntimeError, rule: ValidationRule): string {
    const text = rule.message?.trim() || rule.rule.trim();
    if (error instanceof CostExceededError) {
      this.exhausted = true;
      return `'${error.message}': no further validation rules will be run due to call cost exceeds limit for rule: ${text}`;
    }
    if (error.message.startsWith('no such overload')) {
      return `'${error.message}': call arguments did not match a supported operator, function or macro signature for rule: ${text}`;
    }
    return `${error.message} evaluating rule: ${text}`;
  }

  /** A message that cannot be made, or is none, gives way to the fixed one. */
  private message({ message }: CompiledRule, activation: Activation): string | undefined {
    if (!message) return undefined;
    const budget = new CostBudget(ruleCostMax);
    try {
      const text = message.evaluate(activation, budget);
      const shown = typeof text === 'string' ? text.trim() : '';
      return shown === '' || Buffer.byteLength(shown) > messageBytesMax || shown.includes('\n') ? undefined : shown;
    } catch (error) {
      if (!(error instanceof CelRuntimeError)) throw error;
      return undefined;
    } finally {
      this.charge(budget);
    }
  }

  private charge(budget: CostBudget): boolean {
    this.spent += budget.spent;
    this.spentInSlice += budget.spent;
    this.exhausted ||= this.spent > objectCostMax;
    return !this.exhausted;
  }
}

const outOfBudget = 'validation failed due to running out of cost budget, no further validation rules will be run';

function optionalOf(value: ReturnType<typeof valueOfSchema> | undefined): OptionalValue {
  return value === undefined ? OptionalValue.none : OptionalValue.of(value);
}

function messageOf(rule: ValidationRule): string {
  return rule.message ? rule.message.trim() : `failed rule: ${rule.rule.trim()}`;
}

function pathOf(fieldPath: string, schema: Schema, path: string): string {
  const resolved = resolveFieldPath(fieldPath, schema, true);
  return typeof resolved === 'string' ? path : childPath(path, resolved.path);
}

/** Objects and lists are not repeated in the text. */
function findingOf({ reason }: ValidationRule, field: string, value: unknown, detail: string): FieldError {
  const omitsValue = typeof value === 'object';
  switch (reason) {
    case 'FieldValueForbidden':
      return forbiddenField(field, detail);
    case 'FieldValueRequired':
      return required(field, detail);
    case 'FieldValueDuplicate':
      return { ...duplicateValue(field, value), ...(omitsValue && { omitsValue }) };
    default:
      return omitsValue ? invalidField(field, detail) : invalidValue(field, value, detail);
  }
}
