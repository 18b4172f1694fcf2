import type { ServicePlan, Unit } from '@orrery/cluster';

/** A service that gets a mirror pod. */
export interface ShownService {
  readonly service: string;
  /** The name in `orrery status`. */
  readonly instance: string;
  readonly podName: string;
  /** Override the usual ones. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly node: string;
  readonly tier: 'control-plane' | 'node';
  /** In the cluster's log folder. */
  readonly logFile: string;
}

export interface PlannedServices {
  readonly plans: readonly Pick<ServicePlan, 'service' | 'unit' | 'role'>[];
  /** Each planned service is a process with a log file of its own. */
  readonly processes: boolean;
  /** Only for a cluster of `kind create cluster`. */
  readonly kind?: { readonly isSimulated: boolean } | undefined;
}

/** The services of further nodes get no pods: 250 simulated nodes would bring hundreds. */
const shownNodesMax = 5;

/**
 * Which units get a pod, and on which node; the control plane is shown on the first. Only nodes with our kubelet count: it serves the logs, and
 * upstream's would delete the pods.
 */
export function shownServices(
  units: readonly Pick<Unit, 'service' | 'instance'>[],
  { plans, processes }: PlannedServices,
): ShownService[] {
  const nodes = plans.flatMap((plan) => (plan.service === 'kubelet' && nodeOf(plan)) || []).slice(0, shownNodesMax);
  const planned = new Map(plans.map((plan) => [plan.unit, plan]));
  return units.flatMap(({ service, instance }) => {
    const plan = planned.get(instance);
    const own = plan && nodeOf(plan);
    const node = own ?? nodes[0];
    if ((service === 'external-nats' && !plan) || node === undefined || !nodes.includes(node)) return [];
    const logFile = plan && processes ? `${instance}.log` : 'orrery.log';
    return { service, instance, podName: instance, node, tier: own === undefined ? 'control-plane' : 'node', logFile };
  });
}

function nodeOf({ role }: Pick<ServicePlan, 'role'>): string | undefined {
  return typeof role === 'string' ? undefined : role.node;
}
