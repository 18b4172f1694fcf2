import type { ApiObject } from '@orrery/api/objects';
import { CelEnvironment, type CompiledExpression, CostBudget, types, valueOfJson } from '@orrery/cel';
import { errorMessage } from '@orrery/runtime';

const environment = CelEnvironment.kubernetes.with({ objects: types.map(types.string, types.dyn) });
const costMax = 10_000_000;

/** Throws `CelCompileError` and `CelResultTypeError`. */
export function compileCheck(expression: string): CompiledExpression {
  return environment.compile(expression, { results: [types.bool, types.dyn] });
}

/** Why a user's check does not hold; `undefined` if it does. `objects` are by `Kind namespace/name`. */
export function checkFailure(expression: string, objects: Readonly<Record<string, ApiObject>>): string | undefined {
  try {
    const result = compileCheck(expression).evaluate({ objects: valueOfJson(objects) }, new CostBudget(costMax));
    return result === true ? undefined : `${expression}\nis not true`;
  } catch (error) {
    return `${expression}\nfails: ${errorMessage(error)}`;
  }
}
