import type { ArithmeticExpression } from 'unbash';
import type { Shell } from './shell.ts';
import { NotUnderstood } from './shell-world.ts';

const operators = new Map<string, (left: number, right: number) => number | boolean>([
  ['+', (left, right) => left + right],
  ['-', (left, right) => left - right],
  ['*', (left, right) => left * right],
  ['/', (left, right) => Math.trunc(left / right)],
  ['%', (left, right) => left % right],
  ['<', (left, right) => left < right],
  ['<=', (left, right) => left <= right],
  ['>', (left, right) => left > right],
  ['>=', (left, right) => left >= right],
  ['==', (left, right) => left === right],
  ['!=', (left, right) => left !== right],
]);

/** Integer arithmetic as counters use it. */
export function calculate(node: ArithmeticExpression | undefined, shell: Shell): number {
  const value = evaluate(node, shell);
  if (!Number.isSafeInteger(value)) throw new NotUnderstood('arithmetic');
  return value;
}

function evaluate(node: ArithmeticExpression | undefined, shell: Shell): number {
  switch (node?.type) {
    case 'ArithmeticGroup':
      return calculate(node.expression, shell);
    case 'ArithmeticWord': {
      const [, variable] = /^\$?\{?([A-Za-z_]\w*)\}?$/.exec(node.value) ?? /^\$(\d)$/.exec(node.value) ?? [];
      const text = variable === undefined ? node.value : shell.get(variable) || '0';
      return /^-?(0|[1-9]\d*)$/.test(text) ? Number(text) : Number.NaN;
    }
    case 'ArithmeticUnary': {
      const before = calculate(node.operand, shell);
      if (node.operator === '-') return 0 - before;
      if (node.operator !== '++' && node.operator !== '--') return Number.NaN;
      const after = assign(node.operand, before + (node.operator === '++' ? 1 : -1), shell);
      return node.prefix ? after : before;
    }
    case 'ArithmeticBinary': {
      const right = calculate(node.right, shell);
      if (node.operator === '=') return assign(node.left, right, shell);
      const assigns = /^[-+*/%]=$/.test(node.operator);
      const apply = operators.get(assigns ? node.operator.charAt(0) : node.operator);
      const result = Number(apply?.(calculate(node.left, shell), right));
      return assigns ? assign(node.left, result, shell) : result;
    }
    default:
      return Number.NaN;
  }
}

function assign(target: ArithmeticExpression, value: number, shell: Shell): number {
  if (target.type !== 'ArithmeticWord') return Number.NaN;
  shell.variables.set(target.value, String(value));
  return value;
}
