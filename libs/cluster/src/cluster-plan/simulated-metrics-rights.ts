import { type BusService, endsStreamsOf, repliesTo, type Subjects } from '@orrery/bus';
import type { ServicePlan } from './service-plan.ts';

/**
 * Lets API servers read the usage of simulated nodes. The kubelet of a real node must never reply to an API server: once compromised, it could forge
 * the responses of storage.
 */
export function withSimulatedMetricsRights(service: BusService, plans: readonly ServicePlan[]): BusService {
  if (!plans.some((plan) => plan.service === 'apiserver' && plan.settings.simulatedMetrics)) return service;
  if (service.name === 'kubelet') return publishing(service, () => [repliesTo('apiserver')]);
  if (service.name !== 'apiserver') return service;
  return publishing(service, ({ cluster }) => [`${cluster}.status.kubelet.*`, endsStreamsOf()]);
}

function publishing(service: BusService, more: (subjects: Subjects) => string[]): BusService {
  return {
    ...service,
    rights: (subjects, node) => {
      const { publish = [], subscribe = [] } = service.rights?.(subjects, node) ?? {};
      return { publish: [...publish, ...more(subjects)], subscribe };
    },
  };
}
