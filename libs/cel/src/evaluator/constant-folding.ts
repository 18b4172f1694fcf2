import type { Expression } from '../syntax/expression.ts';
import type { CelValue } from '../values/cel-value.ts';
import { ListValue } from '../values/list-value.ts';
import { isPlain, keyId } from '../values/map-value.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';

const conversions: ReadonlySet<string> = new Set(
  'bool bytes double duration dyn int string timestamp type uint'.split(' '),
);

/**
 * Which parts of an expression are the same in every evaluation, as cel-go's optimizer sees it: literals, lists and maps of them, conversions.
 * Belongs to one expression and serves all its evaluations.
 */
export class ConstantFolding {
  /** By the id of the node. It is read for each step of an evaluation, where a `Map` costs as much as the step. */
  private readonly known: (boolean | undefined)[] = [];
  private readonly values = new Map<number, CelValue | CelRuntimeError>();
  private readonly sets = new Map<number, ReadonlySet<string> | undefined>();

  isConstant(node: Expression): boolean {
    this.known[node.id] ??= this.check(node);
    return this.known[node.id] as boolean;
  }

  /** The value of a constant, which `evaluate` makes once. Throws what it threw. */
  valueOf(node: Expression, evaluate: () => CelValue): CelValue {
    const value = this.values.getOrInsertComputed(node.id, () => outcomeOf(evaluate));
    if (value instanceof CelRuntimeError) throw value;
    return value;
  }

  /** `keyId` of all elements of a constant list; `undefined` where some are not plain. */
  setOf(node: Expression, evaluate: () => CelValue): ReadonlySet<string> | undefined {
    if (!this.sets.has(node.id)) this.sets.set(node.id, keysOf(evaluate()));
    return this.sets.get(node.id);
  }

  private check(node: Expression): boolean {
    switch (node.kind) {
      case 'literal':
        return true;
      case 'list':
        return node.optional.size === 0 && node.elements.every((element) => this.isConstant(element));
      case 'map':
        return node.entries.every(
          ({ key, value, optional }) => !optional && this.isConstant(key) && this.isConstant(value),
        );
      case 'call': {
        const [arg, ...others] = node.args;
        const isConversion = node.target === undefined && conversions.has(node.name);
        return isConversion && arg !== undefined && others.length === 0 && this.isConstant(arg);
      }
      default:
        return false;
    }
  }
}

function outcomeOf(evaluate: () => CelValue): CelValue | CelRuntimeError {
  try {
    return evaluate();
  } catch (error) {
    if (error instanceof CelRuntimeError) return error;
    throw error;
  }
}

function keysOf(list: CelValue): ReadonlySet<string> | undefined {
  if (!(list instanceof ListValue)) return undefined;
  const values = [...list];
  return values.every(isPlain) ? new Set(values.map(keyId)) : undefined;
}
