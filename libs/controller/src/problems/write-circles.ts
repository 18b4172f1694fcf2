import type { ApiObject } from '@orrery/api/objects';

/** Runs in a row, each caused by the one before, that make a circle. */
export const circleRuns = 50;
/** A run that meets more changes works through a batch, as a large ReplicaSet does, and is no part of a circle. */
export const circleChangesMax = 20;

export interface Change {
  readonly previous: ApiObject | undefined;
  readonly current: ApiObject | undefined;
}

/**
 * The written object by which a run has caused the next one, if it has. `changes` reached its key while it ran. Changes of others excuse a reconciler that
 * works step by step. They do not excuse a `declarative` one that changes more than a status: others then only answer its writes.
 */
export function ownCause(
  changes: readonly Change[],
  hasWritten: (resourceVersion: string) => boolean,
  declarative: boolean,
): ApiObject | undefined {
  if (changes.length > circleChangesMax) return undefined;
  const own = changes.filter(({ current }) => current !== undefined && hasWritten(current.metadata.resourceVersion));
  if (own.length === changes.length) return own[0]?.current;
  return declarative ? own.find(goesBeyondStatus)?.current : undefined;
}

function goesBeyondStatus({ previous, current }: Change): boolean {
  const generation = current?.metadata.generation;
  return generation === undefined || generation !== previous?.metadata.generation;
}
