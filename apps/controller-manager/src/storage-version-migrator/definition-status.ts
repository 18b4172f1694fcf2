import type { CustomResourceDefinition } from '@orrery/api/objects';
import { conditionOf, withCondition } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';

type Status = CustomResourceDefinition['status'];

const type = 'StorageMigrating';

/** Notes the definition's generation: a change of the storage version during the migration shows by it. */
export function startedStatus(
  { metadata, status }: CustomResourceDefinition,
  migration: string,
  now: Milliseconds,
): Status {
  const why = { reason: 'MigrationRunning', message: `Migration ${migration} is running` };
  const condition = { type, status: 'True', ...why, observedGeneration: metadata.generation };
  return { ...status, conditions: withCondition(status.conditions, condition, now) };
}

/** Old versions leave `storedVersions` only where every object is known to be in the storage version. */
export function endedStatus(
  { metadata, spec, status }: CustomResourceDefinition,
  hasSucceeded: boolean,
  now: Milliseconds,
): Status {
  const started = conditionOf(status.conditions, type);
  if (started?.status !== 'True') return status;
  const isWhole = hasSucceeded && started.observedGeneration === metadata.generation;
  const result = isWhole
    ? 'and the stored versions have been updated'
    : 'but the stored versions have not been updated due to a generation mismatch';
  const why = hasSucceeded
    ? { reason: 'MigrationSucceeded', message: `The migration has succeeded ${result}` }
    : { reason: 'MigrationFailed', message: 'The migration has failed' };
  const condition = { type, status: 'False', ...why, observedGeneration: metadata.generation };
  return {
    ...status,
    conditions: withCondition(status.conditions, condition, now),
    ...(isWhole && { storedVersions: spec.versions.filter(({ storage }) => storage).map(({ name }) => name) }),
  };
}
