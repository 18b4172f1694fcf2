import type { ObjectChange } from '../cluster-model/cluster-simulation.ts';
import type { Disturbances } from '../cluster-model/disturbances.ts';
import type { StoredObjects } from '../cluster-model/stored-objects.ts';
import type { Sandbox } from '../cluster-world/node-runtimes.ts';

export interface Observed {
  /** Including the change that is being checked. */
  readonly objects: StoredObjects;
  readonly disturbances: Disturbances;
}

/** Gets each entry of the registry log, and what runs on the nodes at that moment. Returns what is wrong, if anything. */
export type Invariant = (change: ObjectChange, sandboxes: readonly Sandbox[]) => string | undefined;

/** Whether the controller with that service account made the change. */
export function isBy(account: string, { user }: ObjectChange): boolean {
  return user === `system:serviceaccount:kube-system:${account}`;
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** Describes the first thing that has two holders. */
export function duplicate(holdings: readonly (readonly [thing: string, holder: string])[]): string | undefined {
  const holders = new Map<string, string>();
  for (const [thing, holder] of holdings) {
    if (holders.has(thing)) return `${thing} is on both ${holders.get(thing)} and ${holder}`;
    holders.set(thing, holder);
  }
  return undefined;
}
