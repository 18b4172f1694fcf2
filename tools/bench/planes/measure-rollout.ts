import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterAccess } from '@orrery/client';
import { processorSeconds, proportionalMegabytes } from '../cluster/process-tree.ts';
import { podsUntilRunning } from '../throughput.bench.ts';

export const components = [
  'API server',
  'storage',
  'broker',
  'controller manager',
  'scheduler',
  'launcher',
  'kwok nodes',
] as const;

export type Component = (typeof components)[number];

/** A running control plane whose nodes are kwok's, and Ready. */
export interface Plane extends AsyncDisposable {
  readonly access: ClusterAccess;
  /** Every process of the cluster belongs to one component. */
  readonly processIds: Readonly<Record<Component, readonly number[]>>;
}

export interface PlaneCost {
  readonly podsPerSecond: number;
  readonly cpuMsPerPod: Record<Component, number>;
  /** PSS, some seconds after the rollout. */
  readonly megabytes: Record<Component, number>;
}

/** Before the rollout, so that the work of the start is not counted, and before memory is read. */
const settleMs = 5_000;

/** One Deployment, from its creation until a watch has seen all of its pods Running. Throws if they take too long. */
export async function measureRollout({ access, processIds }: Plane, pods: number): Promise<PlaneCost> {
  const each = (measure: (component: Component) => number) =>
    Object.fromEntries(components.map((component) => [component, measure(component)])) as Record<Component, number>;
  const total = (read: (processId: number) => number) =>
    each((component) => processIds[component].reduce((sum, processId) => sum + read(processId), 0));
  await sleep(settleMs);
  const before = total(processorSeconds);
  const { running, seconds } = await podsUntilRunning(access, pods, []);
  const after = total(processorSeconds);
  if (running < pods) throw new Error(`only ${running} of ${pods} pods run after ${Math.round(seconds)} s`);
  await sleep(settleMs);
  return {
    podsPerSecond: pods / seconds,
    cpuMsPerPod: each((component) => ((after[component] - before[component]) * 1000) / pods),
    megabytes: total(proportionalMegabytes),
  };
}
