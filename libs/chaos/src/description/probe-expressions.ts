import {
  CelEnvironment,
  type CelType,
  type CompiledExpression,
  CostBudget,
  jsonOfValue,
  types,
  valueOfJson,
} from '@orrery/cel';
import { ChaosError, messageOf } from './chaos-error.ts';

/** Of one evaluation, as for an admission policy. */
const costMax = 10_000_000;

interface Expressions {
  readonly kind: string;
  readonly resource?: string | undefined;
  readonly name?: string | undefined;
  readonly expression?: string | undefined;
  readonly dataExpression?: string | undefined;
}

/** Takes the variables, as JSON, and returns the result as JSON. Throws where CEL fails. */
export type Evaluation = (variables: Readonly<Record<string, unknown>>) => unknown;

/** A probe's CEL, in which only the variables that it has are declared. Throws `ChaosError`. */
export function compileProbe(probe: Expressions): { expression?: Evaluation; dataExpression?: Evaluation } {
  const { kind, resource, name } = probe;
  const selected: Record<string, CelType> =
    name === undefined ? { objects: types.list(types.dyn) } : { object: types.dyn };
  const forData = CelEnvironment.kubernetes.with(resource === undefined ? {} : selected);
  const forResult = kind === 'request' ? forData.with({ response: types.dyn }) : forData;
  const compile = (field: 'expression' | 'dataExpression', work: (text: string) => CompiledExpression) => {
    try {
      return probe[field] === undefined ? undefined : evaluationOf(work(probe[field]));
    } catch (cause) {
      throw new ChaosError(`${field}: ${messageOf(cause)}`, { cause });
    }
  };
  return {
    expression: compile('expression', (text) => forResult.compile(text, { results: [types.bool, types.dyn] })),
    dataExpression: compile('dataExpression', (text) => forData.compile(text)),
  };
}

function evaluationOf(compiled: CompiledExpression): Evaluation {
  return (variables) => {
    const values = Object.entries(variables).map(([name, json]) => [name, valueOfJson(json)]);
    return jsonOfValue(compiled.evaluate(Object.fromEntries(values), new CostBudget(costMax)));
  };
}
