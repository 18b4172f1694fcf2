import type { ProcessExit } from '@orrery/runtime';
import type { ServicePlan } from '../cluster-plan/service-plan.ts';

/** What the process of `--node-processes shared` is called in the process records and the log directory. */
export const sharedProcessName = 'simulated-nodes';

/** Stored as `run/simulated-nodes.json`. */
export interface SharedProcessFile {
  /** The instances that run in it. */
  readonly units: readonly string[];
}

/** From the launcher to that process. An instance reads its `ServiceFile` at each start, as its own process would. */
export type InstanceOrder =
  | { readonly kind: 'start'; readonly plan: Pick<ServicePlan, 'service' | 'unit' | 'role'> }
  /** Answered with `ping`. */
  | { readonly kind: 'load'; readonly service: string }
  | { readonly kind: 'stop' | 'kill'; readonly unit: string };

/** Sent in both directions: that process returns it, to show that it runs. */
export const ping = 'ping';

/** From that process to the launcher. Each start is followed by exactly one `exited`. */
export type InstanceReport =
  | { readonly kind: 'started'; readonly unit: string }
  | { readonly kind: 'exited'; readonly unit: string; readonly exit: ProcessExit };
