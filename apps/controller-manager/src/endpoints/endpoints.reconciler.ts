import {
  Endpoints,
  isAlreadyExists,
  isNamespaceTerminating,
  keyOf,
  type ObjectKey,
  Pod,
  Service,
  semanticEqual,
} from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, SelectedPods, watch } from '@orrery/controller';
import { hasEndpoints, podsOfService, servicesOfPod } from '../endpoint-slice/services-of-pod.ts';
import { TriggerTimes, withTriggerTime } from '../endpoint-slice/trigger-times.ts';
import { overCapacityAnnotation, planEndpoints } from './plan-endpoints.ts';

/** Keeps the deprecated Endpoints object beside the slices of each service with a selector. */
@Reconciler({
  for: Service,
  watches: [watch(Pod, servicesOfPod), watch(Endpoints, (endpoints) => [keyOf(endpoints)])],
  name: 'endpoints-controller',
})
export class EndpointsReconciler {
  private readonly services: Lister<Service>;
  private readonly pods: SelectedPods;
  private readonly endpoints: Lister<Endpoints>;
  private readonly triggerTimes = new TriggerTimes();

  constructor(informers: Informers) {
    this.services = informers.for(Service).lister;
    this.pods = new SelectedPods(informers);
    this.endpoints = informers.for(Endpoints).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const service = this.services.get(key);
    const current = this.endpoints.get(key);
    if (service === undefined) {
      this.triggerTimes.forget(key);
      if (current !== undefined && isOurs(current)) await api.delete(Endpoints, key);
      return done();
    }
    if (!hasEndpoints(service) || service.metadata.deletionTimestamp !== undefined) return done();

    const pods = podsOfService(service, this.pods);
    const triggerTime = this.triggerTimes.next(service, pods);
    const desired = planEndpoints(service, pods);
    if (current !== undefined) {
      const { [overCapacityAnnotation]: _, ...others } = current.metadata.annotations ?? {};
      const annotations = { ...others, ...desired.metadata.annotations };
      const metadata = { ...current.metadata, labels: desired.metadata.labels, annotations };
      const updated = { ...current, metadata, subsets: desired.subsets };
      if (!isSameEndpoints(updated, current)) await api.update(Endpoints, withTriggerTime(updated, triggerTime));
      return done();
    }
    try {
      await api.create(Endpoints, withTriggerTime(desired, triggerTime));
    } catch (error) {
      if (!isAlreadyExists(error) && !isNamespaceTerminating(error)) throw error;
    }
    return done();
  }
}

function isSameEndpoints(a: Endpoints, b: Endpoints): boolean {
  const told = ({ metadata: { labels, annotations }, subsets }: Endpoints) => ({
    labels: labels ?? {},
    annotations: annotations ?? {},
    subsets: subsets ?? [],
  });
  return semanticEqual(told(a), told(b));
}

function isOurs({ metadata }: Endpoints): boolean {
  return metadata.labels?.['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller';
}
