import type { Expression } from './expression.ts';

/** Children before their parent, and each node once: a macro may use a part of its call twice. */
export function allNodes(
  root: Expression,
  isSkipped?: (node: Expression) => boolean,
  found = new Set<Expression>(),
): Set<Expression> {
  if (found.has(root) || isSkipped?.(root)) return found;
  for (const child of childrenOf(root)) allNodes(child, isSkipped, found);
  return found.add(root);
}

export function childrenOf(node: Expression): readonly Expression[] {
  switch (node.kind) {
    case 'literal':
    case 'ident':
      return [];
    case 'select':
      return [node.operand];
    case 'call':
      return node.target === undefined ? node.args : [node.target, ...node.args];
    case 'list':
      return node.elements;
    case 'map':
      return node.entries.flatMap(({ key, value }) => [key, value]);
    case 'struct':
      return node.fields.map(({ value }) => value);
    case 'comprehension':
      return [node.range, node.init, node.condition, node.step, node.result];
    default:
      return node satisfies never;
  }
}
