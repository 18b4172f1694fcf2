import type { ServicePlan } from '../cluster-plan/service-plan.ts';
import { isOfSimulatedNode } from './service-catalog.ts';

/**
 * The instances that `--node-processes shared` puts into one process. There, a node's kubelet and runtime have no CRI socket and share no files. So a node
 * on which the user replaces one of them keeps its separate processes.
 */
export function sharingPlans(plans: readonly ServicePlan[]): ServicePlan[] {
  const nodes = Map.groupBy(plans.filter(isOfSimulatedNode), ({ instance }) => instance);
  const isComplete = (node: readonly ServicePlan[]) =>
    ['kubelet', 'container-runtime'].every((name) => node.some(({ service }) => service === name));
  return [...nodes.values()].filter(isComplete).flat();
}
