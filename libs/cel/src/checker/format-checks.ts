import { type Clause, replaceClauses } from '../library/format-clauses.ts';
import { allNodes, childrenOf } from '../syntax/all-nodes.ts';
import type { CelIssue } from '../syntax/cel-issue.ts';
import type { CallExpression, Expression } from '../syntax/expression.ts';
import { runtimeTypeText } from '../types/cel-type.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import type { CheckedExpression } from './checked-expression.ts';

/** Calls of `format` whose literal text does not fit their literal list. */
export function checkFormats({ root, types }: CheckedExpression): CelIssue[] {
  return [...allNodes(root)].flatMap((node) =>
    node.kind === 'call' && node.name === 'format' ? formatIssues(node, types) : [],
  );
}

function formatIssues(call: CallExpression, types: CheckedExpression['types']): CelIssue[] {
  const [text, list] = childrenOf(call);
  if (text?.kind !== 'literal' || list?.kind !== 'list') return [];
  const { elements } = list;
  let [offset, used] = [call.offset, 0];
  const checkArgument = (clause: Clause, node: Expression): void => {
    const type = types.get(node.id);
    if (type !== undefined && type.kind !== 'dyn' && !clause.kinds.includes(type.kind)) {
      offset = node.offset;
      throw clause.error(runtimeTypeText(type).replace(/\(.*/, ''));
    }
    if (node.kind === 'list' || node.kind === 'map') for (const child of childrenOf(node)) checkArgument(clause, child);
  };
  const checkClause = (clause: Clause): string => {
    checkArgument(clause, elements[clause.index] as Expression);
    used += 1;
    return '';
  };
  try {
    replaceClauses(String(text.literal.value), elements.length, checkClause, 'compilation');
  } catch (error) {
    if (error instanceof CelRuntimeError) return [{ offset, message: error.message }];
    throw error;
  }
  const message = `too many arguments supplied to string.format (expected ${used}, got ${elements.length})`;
  return used < elements.length ? [{ offset, message }] : [];
}
