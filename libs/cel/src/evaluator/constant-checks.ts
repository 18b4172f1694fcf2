import type { CheckedExpression } from '../checker/checked-expression.ts';
import { CostBudget } from '../cost/cost-budget.ts';
import { checkQualifier } from '../library/entries.ts';
import { patternOf, regexProblem } from '../library/regex-functions.ts';
import { allNodes } from '../syntax/all-nodes.ts';
import { CelProgramError } from '../syntax/cel-issue.ts';
import type { Expression } from '../syntax/expression.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { ConstantFolding } from './constant-folding.ts';
import { Evaluator } from './evaluator.ts';

/** Throws `CelProgramError` for the first constant conversion, pattern or index that fails. */
export function checkConstants(checked: CheckedExpression): void {
  const folding = new ConstantFolding();
  const constant = (root: Expression | undefined) =>
    root && folding.isConstant(root)
      ? new Evaluator({ ...checked, root }, {}, new Map(), new CostBudget(0), folding).run()
      : undefined;
  try {
    for (const node of allNodes(checked.root)) {
      if (node.kind !== 'call') continue;
      constant(node);
      const key = node.name.startsWith('_[') ? constant(node.args[1]) : undefined;
      if (key !== undefined) checkQualifier(key, true);
      const pattern = constant(patternOf(node));
      const problem = typeof pattern === 'string' ? regexProblem(pattern) : undefined;
      if (problem !== undefined) throw new CelProgramError(problem);
    }
  } catch (cause) {
    throw cause instanceof CelRuntimeError ? new CelProgramError(cause.message, { cause }) : cause;
  }
}
