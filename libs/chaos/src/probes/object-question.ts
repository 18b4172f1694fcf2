import type { ApiObject } from '@orrery/api/objects';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { messageOf } from '../description/chaos-error.ts';
import type { Probe } from '../description/probe.ts';
import { compileProbe, type Evaluation } from '../description/probe-expressions.ts';
import { failing, ok, type Question } from './question.ts';
import { SelectedObjects } from './selected-objects.ts';

interface Status {
  readonly observedGeneration?: number;
  readonly conditions?: readonly { type: string; status: string; message?: string; observedGeneration?: number }[];
}

export function objectQuestion({ api }: ChaosCluster, probe: Probe, namespace: string): Question {
  const { condition } = probe;
  const selected = new SelectedObjects(api, probe, namespace);
  const { expression } = compileProbe(probe);
  return {
    claim: `${selected.text}: ${[condition, probe.expression].filter(Boolean).join(' and ')}`.slice(0, 200),
    ask: async () => {
      const { objects, variables } = await selected.read();
      const absence = objects.length === 0 ? 'there is no such object' : undefined;
      const unmet = condition && (absence ?? objects.map((one) => conditionProblem(one, condition)).find(Boolean));
      const problem = unmet || expressionProblem(expression, variables);
      return problem ? failing(absence ?? problem) : ok();
    },
  };
}

/** An error counts as false: a status lacks its fields until a controller has written them. */
export function expressionProblem(
  expression: Evaluation | undefined,
  variables: Readonly<Record<string, unknown>>,
): string | undefined {
  try {
    return !expression || expression(variables) === true ? undefined : 'the expression is false';
  } catch (error) {
    return `the expression fails: ${messageOf(error)}`;
  }
}

/** As `kubectl wait --for=condition`, which ignores case, and a condition of an earlier generation. */
function conditionProblem({ metadata, status }: ApiObject & { status?: Status }, wanted: string): string | undefined {
  const [type, value = 'true'] = wanted.toLowerCase().split('=');
  const { name, generation = 0 } = metadata;
  const found = status?.conditions?.find((one) => one.type.toLowerCase() === type);
  if (!found) return `${name} has no such condition`;
  const observed = found.observedGeneration ?? status?.observedGeneration ?? generation;
  if (observed < generation) return `${name} has generation ${generation}, and its condition is of ${observed}`;
  if (found.status.toLowerCase() === value) return undefined;
  return `${name} has ${found.type}=${found.status}${found.message ? `: ${found.message}` : ''}`;
}
