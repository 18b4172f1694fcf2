import type { JsonRecord } from '../../run/json-path.ts';
import type { Stage } from './stage.ts';

/** Stores the objects that `randomParams` refers to. */
export async function storeParams({ subjects }: Stage): Promise<void> {
  await subjects.store('configMap', 'params');
  await subjects.store('priorityClass', 'params');
}

/** For a policy and its binding. At most one object is selected, as upstream's order is random. */
export function randomParams(stage: Stage): { paramKind: JsonRecord; paramRef?: JsonRecord } {
  const { dice, subjects, session } = stage;
  const [apiVersion, kind] = dice.chance(0.7)
    ? ['v1', 'ConfigMap']
    : dice.pick([
        ['scheduling.k8s.io/v1', 'PriorityClass'],
        ['scheduling.k8s.io/v1', 'PriorityClass'],
        ['example.org/v1', 'Absent'],
      ]);
  const name = dice.chance(0.8) ? 'params' : 'absent';
  const paramRef = {
    ...dice.pick<JsonRecord>([{ name: subjects.nameOf(name) }, { selector: stage.selector(name) }]),
    namespace: dice.pick([undefined, session.namespace]),
    parameterNotFoundAction: dice.pick(['Allow', 'Deny']),
  };
  return { paramKind: { apiVersion, kind }, ...(dice.chance(0.9) && { paramRef }) };
}
