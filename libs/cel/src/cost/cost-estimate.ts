import type { CheckedExpression } from '../checker/checked-expression.ts';
import { lengthOf } from '../library/conversions.ts';
import {
  accumulatorName,
  type CallExpression,
  type ComprehensionExpression,
  type Expression,
  type Literal,
  type MapExpression,
  type SelectExpression,
} from '../syntax/expression.ts';
import { type CelType, types } from '../types/cel-type.ts';
import { estimateCall, type Operand } from './call-estimate.ts';
import { FieldPath } from './field-path.ts';
import { constructionCost } from './runtime-cost.ts';
import { add, exactly, multiply, type Range, union, unknownRange, zero } from './size-range.ts';

/** Costs of one evaluation in cel-go's units; `max` is `Infinity` where the sizes of the variables are not bounded. */
export type CostEstimate = Range;

/** Sizes of what a list or map that the expression makes contains. */
interface EntrySizes {
  readonly container: 'list' | 'map';
  readonly key: Range;
  readonly value: Range;
}

/** A name that a macro binds. */
interface Local {
  readonly path: FieldPath;
  readonly size: Range | undefined;
  readonly entries: EntrySizes | undefined;
}

const ident = exactly(1);

/**
 * cel-go's estimate, with Kubernetes' costs of its own functions: which rules a CustomResourceDefinition may have depends on it, so every number
 * is upstream's. `root` is the type in which bounds are looked up: that of `self`.
 */
export function estimateCost(checked: CheckedExpression, root: CelType): CostEstimate {
  return new Estimator(checked, root).cost(checked.root);
}

/** Maps go by the ids of nodes. */
class Estimator {
  private readonly locals: { readonly name: string; readonly local: Local }[] = [];
  private readonly costs = new Map<number, Range>();
  private readonly paths = new Map<number, FieldPath>();
  private readonly sizes = new Map<number, Range>();
  private readonly entries = new Map<number, EntrySizes>();

  constructor(
    private readonly checked: CheckedExpression,
    private readonly root: CelType,
  ) {}

  /** A macro may use a part of its call twice: estimated once. */
  cost(node: Expression): Range {
    return this.costs.getOrInsertComputed(node.id, () => this.compute(node));
  }

  private compute(node: Expression): Range {
    switch (node.kind) {
      case 'literal':
        return zero;
      case 'ident':
        return this.variable(node, node.name.replace(/^\./, ''));
      case 'select':
        return this.select(node);
      case 'call':
        return this.call(node);
      case 'list': {
        const elements = add(...node.elements.map((element) => this.arguments(element)));
        const value = union(...node.elements.map((element) => this.sizeOrUnknown(element)));
        this.entries.set(node.id, { container: 'list', key: exactly(1), value });
        return add(elements, exactly(constructionCost.list));
      }
      case 'map':
        return this.map(node);
      case 'struct':
        return add(...node.fields.map(({ value }) => this.cost(value)), exactly(constructionCost.struct));
      case 'comprehension':
        return isBinding(node) ? this.binding(node) : this.comprehension(node);
      default:
        return node satisfies never;
    }
  }

  /** Looks up the sizes at once: what is estimated later may overwrite the paths of these. */
  private arguments(...nodes: readonly Expression[]): Range {
    const cost = add(...nodes.map((node) => this.cost(node)));
    for (const node of nodes) this.sizeOf(node);
    return cost;
  }

  private variable(node: Expression, name: string): Range {
    this.paths.set(node.id, this.local(name)?.path ?? FieldPath.empty.with(name));
    return ident;
  }

  private select(node: SelectExpression): Range {
    const variable = this.checked.variables.get(node.id);
    if (variable !== undefined) return this.variable(node, variable);
    const cost = this.cost(node.operand);
    if (node.testOnly) return cost;
    this.paths.set(node.id, this.pathOf(node.operand).with(node.field));
    return ['map', 'object'].includes(this.typeOf(node.operand).kind) ? add(cost, ident) : cost;
  }

  private map({ id, entries }: MapExpression): Range {
    const costs = entries.map(({ key, value }) => this.arguments(key, value));
    this.entries.set(id, {
      container: 'map',
      key: union(...entries.map(({ key }) => this.sizeOrUnknown(key))),
      value: union(...entries.map(({ value }) => this.sizeOrUnknown(value))),
    });
    return add(...costs, exactly(constructionCost.map));
  }

  private call(node: CallExpression): Range {
    const { name, args, target } = node;
    const costs = args.map((arg) => this.arguments(arg));
    const [first = zero, second = zero, third = zero] = costs;
    switch (name) {
      case '_&&_':
      case '_||_':
        return { min: first.min, max: first.max + second.max };
      case '_?_:_':
        this.joinSizes(node);
        return add(first, union(second, third));
      case 'dyn':
        this.copySizes(node, args[0] as Expression);
        return add(first, ident);
      default:
        return add(...costs, this.strictCall(node, this.checked.namespaced.has(node.id) ? undefined : target));
    }
  }

  /** The call without its arguments; the range over all functions that it may turn out to be. */
  private strictCall(node: CallExpression, target: Expression | undefined): Range {
    const targetCost = target === undefined ? zero : this.cost(target);
    const call = { target: target && this.operand(target), args: node.args.map((arg) => this.operand(arg)) };
    const costs: Range[] = [];
    let size: Range | undefined;
    for (const overload of this.checked.overloads.get(node.id) ?? []) {
      const estimate = estimateCall(overload, call);
      costs.push(estimate.cost);
      if (estimate.size !== undefined) size = size === undefined ? estimate.size : union(size, estimate.size);
      if (overload.id === 'index_list') size = this.indexed(node, '@items');
      if (overload.id === 'index_map') size = this.indexed(node, '@values');
      size ??= this.sizeOf(node);
    }
    if (node.name === '_+_') this.joinEntries(node, node.args);
    if (size !== undefined) this.sizes.set(node.id, size);
    return add(targetCost, union(...costs));
  }

  private indexed(node: CallExpression, step: '@items' | '@values'): Range | undefined {
    const [container] = node.args as readonly [Expression];
    this.paths.set(node.id, this.pathOf(container).with(step));
    return this.entriesOf(container)?.value;
  }

  /** `condition ? this : that`. */
  private joinSizes(node: CallExpression): void {
    const [, whenTrue, whenFalse] = node.args as readonly [Expression, Expression, Expression];
    this.joinEntries(node, [whenTrue, whenFalse]);
    this.sizes.set(node.id, union(this.sizeOrUnknown(whenTrue), this.sizeOrUnknown(whenFalse)));
  }

  /** The entries of two containers in one; nothing is known where one of them is not. */
  private joinEntries({ id }: Expression, parts: readonly Expression[]): void {
    const [left, right] = parts.map((part) => this.entriesOf(part));
    if (left === undefined || right === undefined) return;
    this.entries.set(id, { ...left, key: union(left.key, right.key), value: union(left.value, right.value) });
  }

  private comprehension(node: ComprehensionExpression): Range {
    const { range, init, accumulator } = node;
    const rangeCost = this.cost(range);
    const initCost = this.cost(init);
    this.bind(accumulator, init);
    const variables = this.iterationVariables(node);
    this.locals.push(...variables);
    const loop = add(this.cost(node.condition), this.cost(node.step));
    this.locals.length -= variables.length;
    const resultCost = this.cost(node.result);
    this.locals.pop();
    const count = this.sizeOrUnknown(range);
    const cost = add(rangeCost, initCost, resultCost, multiply(count, loop));
    if (init.kind === 'literal') this.sizes.set(node.id, exactly(1));
    if (init.kind === 'list' || init.kind === 'map') {
      this.sizes.set(node.id, count);
      const entries = this.entriesOf(node.step);
      if (entries !== undefined) this.entries.set(node.id, entries);
    }
    return cost;
  }

  private iterationVariables({ variable, variable2, range }: ComprehensionExpression): typeof this.locals {
    const entries = this.entriesOf(range);
    const isList = (entries?.container ?? this.typeOf(range).kind) === 'list';
    const named = (name: string, step: string, size: Range | undefined): (typeof this.locals)[number] => ({
      name,
      local: { path: this.pathOf(range).with(step), size, entries: undefined },
    });
    const value = (name: string) => named(name, isList ? '@items' : '@values', entries?.value);
    const key = (name: string) => named(name, isList ? '@indices' : '@keys', entries?.key);
    if (variable2 !== undefined) return [key(variable), value(variable2)];
    return [isList ? value(variable) : key(variable)];
  }

  private binding(node: ComprehensionExpression): Range {
    const cost = add(this.cost(node.range), this.cost(node.init));
    this.bind(node.accumulator, node.init);
    const resultCost = this.cost(node.result);
    this.locals.pop();
    this.copySizes(node, node.result);
    return add(cost, resultCost);
  }

  private bind(name: string, value: Expression): void {
    const local = { path: this.pathOf(value), entries: this.entriesOf(value), size: this.sizeOf(value) };
    this.locals.push({ name, local });
  }

  private copySizes({ id }: Expression, from: Expression): void {
    const size = this.sizeOf(from);
    const entries = this.entriesOf(from);
    if (size !== undefined) this.sizes.set(id, size);
    if (entries !== undefined) this.entries.set(id, entries);
  }

  private operand(node: Expression): Operand {
    const type = this.typeOf(node);
    return { node, type, size: this.sizeOf(node), itemSize: () => this.declaredSize(node, '@items') };
  }

  private sizeOrUnknown(node: Expression): Range {
    return this.sizeOf(node) ?? unknownRange;
  }

  private sizeOf(node: Expression): Range | undefined {
    const known = this.sizes.get(node.id) ?? writtenSize(node);
    if (known !== undefined) return known;
    const declared = this.declaredSize(node);
    if (declared !== undefined) {
      this.sizes.set(node.id, declared);
      return declared;
    }
    if (isScalar(this.typeOf(node))) return exactly(1);
    return node.kind === 'ident' ? this.local(node.name)?.size : undefined;
  }

  /** As large as the schema allows. */
  private declaredSize(node: Expression, ...more: readonly string[]): Range | undefined {
    const type = this.pathOf(node).typeIn(this.root, ...more);
    return type === undefined ? undefined : { min: 0, max: sizeMax(type) };
  }

  private entriesOf(node: Expression): EntrySizes | undefined {
    return this.entries.get(node.id) ?? (node.kind === 'ident' ? this.local(node.name)?.entries : undefined);
  }

  private pathOf(node: Expression): FieldPath {
    const local = node.kind === 'ident' ? this.local(node.name) : undefined;
    return local?.path ?? this.paths.get(node.id) ?? FieldPath.empty;
  }

  private local(name: string): Local | undefined {
    return this.locals.findLast((known) => known.name === name)?.local;
  }

  private typeOf(node: Expression): CelType {
    return this.checked.types.get(node.id) ?? types.dyn;
  }
}

/** `optMap` and its like bind a name by a loop over nothing. */
function isBinding({ range, condition, accumulator }: ComprehensionExpression): boolean {
  const isNothing = range.kind === 'list' && range.elements.length === 0;
  return (
    isNothing && condition.kind === 'literal' && condition.literal.value === false && accumulator !== accumulatorName
  );
}

/** The size of what stands in the expression itself. */
function writtenSize(node: Expression): Range | undefined {
  switch (node.kind) {
    case 'literal':
      return exactly(literalSize(node.literal));
    case 'list':
      return exactly(node.elements.length);
    case 'map':
      return exactly(node.entries.length);
    default:
      return undefined;
  }
}

function literalSize({ type, value }: Literal): number {
  if (type === 'string') return lengthOf(value);
  return type === 'bytes' ? value.length : 1;
}

/** Upstream counts nothing for numbers, bools and objects that a schema declares. */
function sizeMax(type: CelType): number {
  switch (type.kind) {
    case 'list':
    case 'map':
      return type.countMax ?? Number.POSITIVE_INFINITY;
    case 'string':
    case 'bytes':
    case 'dyn':
      return type.lengthMax ?? Number.POSITIVE_INFINITY;
    default:
      return 'lengthMax' in type ? (type.lengthMax ?? 0) : 0;
  }
}

function isScalar(type: CelType): boolean {
  if (type.kind === 'optional') return isScalar(type.element);
  return ['bool', 'int', 'uint', 'double', 'timestamp', 'duration'].includes(type.kind);
}
