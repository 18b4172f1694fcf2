import { confirmMissing, type Process, type Program, pathOf, silently } from './process.ts';
import { NotUnderstood } from './shell-world.ts';

const comparisons = new Map<string, (left: number, right: number) => boolean>([
  ['-eq', (left, right) => left === right],
  ['-ne', (left, right) => left !== right],
  ['-lt', (left, right) => left < right],
  ['-le', (left, right) => left <= right],
  ['-gt', (left, right) => left > right],
  ['-ge', (left, right) => left >= right],
]);

export const conditionPrograms: Readonly<Record<string, Program>> = {
  test: (args, process) => silently(async () => ((await holds(args, process)) ? 0 : 1)),
  '[': (args, process) => silently(async () => ((await holds(args.slice(0, -1), process)) ? 0 : 1)),
};

/** The forms of `test` with one operator, and their negations. */
async function holds(args: readonly string[], process: Process): Promise<boolean> {
  const [first = '', second = '', third = ''] = args;
  if (args.length < 2) return first !== '';
  if (args.length === 3 && first !== '!') return binaryHolds(first, second, third);
  if (first === '!' && args.length < 5) return !(await holds(args.slice(1), process));
  if (args.length === 2) return unaryHolds(first, second, process);
  throw new NotUnderstood(`test ${args.join(' ')}`);
}

export async function unaryHolds(operator: string, operand: string, process: Process): Promise<boolean> {
  if (operator === '-z' || operator === '-n') return (operand === '') === (operator === '-z');
  if (!/^-[defrsS]$/.test(operator)) throw new NotUnderstood(`test ${operator}`);
  if (operand === '') return false;
  const path = pathOf(operand, process);
  const content = await process.world.files.read(path);
  if (content && operator === '-r') return !process.world.files.denies?.('read', path);
  if (content) return operator === '-s' ? content.length > 0 : 'efr'.includes(operator.charAt(1));
  if (await process.world.files.list(path)) return 'ders'.includes(operator.charAt(1));
  confirmMissing(path, process);
  return false;
}

export function binaryHolds(left: string, operator: string, right: string): boolean {
  if (operator === '=' || operator === '==') return left === right;
  if (operator === '!=') return left !== right;
  const compare = comparisons.get(operator);
  if (compare && [left, right].every((text) => /^\s*-?\d+\s*$/.test(text))) return compare(Number(left), Number(right));
  throw new NotUnderstood(`test ${left} ${operator} ${right}`);
}
