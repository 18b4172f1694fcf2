import { timestampOf } from '../library/conversions.ts';
import { regexProblem } from '../library/regex-functions.ts';
import { allNodes } from '../syntax/all-nodes.ts';
import type { CelIssue } from '../syntax/cel-issue.ts';
import type { CallExpression, Expression } from '../syntax/expression.ts';
import { type CelType, types, typeText } from '../types/cel-type.ts';
import { TypeBindings } from '../types/type-bindings.ts';
import { DurationValue } from '../values/duration-value.ts';
import { TimestampValue } from '../values/timestamp-value.ts';
import type { CheckedExpression } from './checked-expression.ts';

/** Literals that a function can only reject, and those with elements of several types. `isStrict`: `dyn` counts as a type of its own. */
export function checkLiterals({ root, types: found }: CheckedExpression, isStrict: boolean): CelIssue[] {
  const typeOf = (node: Expression, optional = false) => {
    const type = found.get(node.id) ?? types.dyn;
    return { offset: node.offset, type: optional && type.kind === 'optional' ? type.element : type };
  };
  const issues = [...allNodes(root)].flatMap((node) => (node.kind === 'call' ? callIssues(node, isStrict) : []));
  for (const node of allNodes(root, (one) => one.kind === 'call' && one.name === 'format')) {
    if (node.kind === 'list') {
      const elements = node.elements.map((item, i) => typeOf(item, node.optional.has(i)));
      issues.push(...mixedTypes(elements, isStrict).slice(0, 1));
    } else if (node.kind === 'map') {
      const keys = node.entries.map(({ key }) => typeOf(key));
      const values = node.entries.map(({ value, optional }) => typeOf(value, optional));
      issues.push(...mixedTypes(keys, isStrict), ...mixedTypes(values, isStrict));
    }
  }
  return issues;
}

function mixedTypes(items: readonly { offset: number; type: CelType }[], isStrict: boolean): CelIssue[] {
  if (items.length < 2 || (!isStrict && items.some(({ type }) => type.kind === 'dyn'))) return [];
  const first = items[0]?.type ?? types.dyn;
  return items
    .filter(({ type }) => (isStrict ? typeText(type) !== typeText(first) : !new TypeBindings().assign(first, type)))
    .map(({ offset, type }) => ({
      offset,
      message: `expected type '${typeText(first)}' but found '${typeText(type)}'`,
    }));
}

function callIssues({ name, args }: CallExpression, isStrict: boolean): CelIssue[] {
  const [argument] = args;
  if (args.length > 1 || argument?.kind !== 'literal') return [];
  const issues = [{ offset: argument.offset, message: `invalid ${name} argument` }];
  const { value } = argument.literal;
  if (typeof value !== 'string') return isStrict && name === 'duration' ? issues : [];
  const isInvalid =
    (name === 'duration' && DurationValue.parse(value) === undefined) ||
    (name === 'timestamp' && (isStrict ? timestampOf : TimestampValue.parse)(value) === undefined) ||
    (name === 'matches' && regexProblem(value) !== undefined);
  return isInvalid ? issues : [];
}
