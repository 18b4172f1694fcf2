import type { Milliseconds } from '@orrery/runtime';
import type { ActionContext } from '../cluster-model/cluster-simulation.ts';
import type { ClusterWorld } from '../cluster-world/cluster-world.ts';

/** Built-in steps also reach the machines and the network. */
export interface StepContext extends ActionContext {
  readonly world: ClusterWorld;
  readonly seed: number;
}

export type Actions = Readonly<Record<string, (context: StepContext) => unknown>>;

/** On both sides of the timeouts that matter: 10 s for a request, 15 s for a leader's Lease. */
export const faultDurations: readonly Milliseconds[] = [300, 2_000, 6_000, 12_000, 18_000, 25_000];
/** A node is NotReady after 50 s. */
export const nodeFaultDurations: readonly Milliseconds[] = [1_000, 8_000, 20_000, 70_000];

/** Records a fault that has just begun, and resolves when it is to end. */
export function faultLasts({ world, pick }: StepContext, text: string, duration = pick(faultDurations)): Promise<void> {
  world.timeline.add('FAULT', `${text} for ${duration / 1000}s`);
  world.disturbances.addFault(duration);
  return world.time.sleep(duration);
}
