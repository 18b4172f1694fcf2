import { builtInNamed } from './built-in-services.ts';
import { apiServerAddresses } from './ha-topology.ts';
import type { ServicePlan } from './service-plan.ts';

/** The machine, from 1, that carries a part of the control plane: the number in the instance's name. `undefined` for all other parts. */
export function machineOf({ service, instance }: { service: string; instance: string }): number | undefined {
  const isCarried = service === 'nats' || builtInNamed(service)?.haReplicas !== undefined;
  return isCarried ? Number(instance.slice(service.length + 1)) : undefined;
}

/** Moves the API servers of a plan behind the load balancer. */
export function behindLoadBalancer(plan: ServicePlan): ServicePlan {
  if (plan.service !== 'apiserver' || plan.settings.https === undefined) return plan;
  const bindAddress = apiServerAddresses[(machineOf(plan) ?? 1) - 1] ?? '';
  const { endpoint: _, ...https } = plan.settings.https;
  return { ...plan, settings: { ...plan.settings, https: { ...https, bindAddress } } };
}
