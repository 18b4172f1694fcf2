import type { Sliced } from '@orrery/api';
import { type Activation, type CelEnvironment, types } from '@orrery/cel';
import { type Compilation, compileExpression } from './compilation.ts';
import { EvaluationBudget, ExpressionError, matchConditionsCostMax, OutOfBudgetError } from './evaluation-budget.ts';

/** One condition, as policies and webhooks have it. */
interface MatchCondition {
  readonly expression: string;
}

/** Whether the conditions hold could not be told; the failure policy decides. The message is upstream's. */
export class MatchConditionsError extends Error {
  override readonly name = 'MatchConditionsError';
}

export interface MatchConditionsOptions {
  /** Cost units of all conditions together. Default: upstream's for admission. */
  readonly costMax?: number;
  /** Stands before each failure in errors. */
  readonly failurePrefix?: string;
}

/** The match conditions of a webhook or a policy. */
export class MatchConditions {
  private readonly conditions: readonly Compilation[];

  constructor(
    conditions: readonly MatchCondition[],
    environment: CelEnvironment,
    private readonly options: MatchConditionsOptions = {},
  ) {
    this.conditions = conditions.map(({ expression }) => compileExpression(environment, expression, [types.bool]));
  }

  /** Do all hold? One that does not outweighs others that fail. Throws `MatchConditionsError`. */
  *match(activation: Activation): Sliced<boolean> {
    const { costMax = matchConditionsCostMax, failurePrefix = '' } = this.options;
    const budget = new EvaluationBudget(costMax);
    const failures: string[] = [];
    for (const condition of this.conditions) {
      yield;
      try {
        if (budget.evaluate(condition, activation) === false) return false;
      } catch (error) {
        if (error instanceof OutOfBudgetError) throw new MatchConditionsError(error.message, { cause: error });
        if (!(error instanceof ExpressionError)) throw error;
        const failure = `${failurePrefix}${error.message}`;
        if (!failures.includes(failure)) failures.push(failure);
      }
    }
    if (failures.length === 0) return true;
    throw new MatchConditionsError(failures.length === 1 ? failures[0] : `[${failures.join(', ')}]`);
  }
}
