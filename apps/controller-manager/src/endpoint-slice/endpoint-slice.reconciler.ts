import { type Draft, EndpointSlice, keyOf, Node, type ObjectKey, Pod, Service } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import {
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  SelectedPods,
  watch,
} from '@orrery/controller';
import { managedBy, managedByLabel, planEndpointSlices, serviceNameLabel } from './plan-endpoint-slices.ts';
import { familiesOf, type ServiceEndpoint, serviceEndpoint } from './service-endpoint.ts';
import { hasEndpoints, podsOfService, servicesOfPod } from './services-of-pod.ts';
import { TriggerTimes, withTriggerTime } from './trigger-times.ts';
import { balancesZones, withZoneHints } from './zone-balance.ts';

const serviceIndex = 'service of managed slice';
/** Few services depend on the sizes of zones, so those look again instead of all watching the nodes. */
const zoneCheckMs = 30_000;

/** Lists the pods behind each service with a selector. */
@Reconciler({
  for: Service,
  owns: [EndpointSlice],
  watches: [watch(Pod, servicesOfPod)],
  name: 'endpointslice-controller',
})
export class EndpointSliceReconciler {
  private readonly services: Lister<Service>;
  private readonly pods: SelectedPods;
  private readonly nodes: Lister<Node>;
  private readonly slices: Lister<EndpointSlice>;
  private readonly triggerTimes = new TriggerTimes();

  constructor(informers: Informers) {
    this.services = informers.for(Service).lister;
    this.pods = new SelectedPods(informers);
    this.nodes = informers.for(Node).lister;
    this.slices = informers.for(EndpointSlice, { indexes: { [serviceIndex]: serviceOfSlice } }).lister;
  }

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const service = this.services.get(key);
    if (service === undefined) this.triggerTimes.forget(key);
    if (service === undefined || service.metadata.deletionTimestamp !== undefined) return done();
    if (!hasEndpoints(service)) return done();

    const slices = this.slices.byIndex(serviceIndex, `${key.namespace}/${key.name}`);
    const pods = podsOfService(service, this.pods);
    const triggerTime = this.triggerTimes.next(service, pods);
    const plan = planEndpointSlices(service, this.endpointsOf(service, pods), slices);
    for (const slice of plan.create) {
      if (!signal.aborted) await api.create(EndpointSlice, withTriggerTime(withoutEmptyLists(slice), triggerTime));
    }
    for (const slice of plan.update) {
      if (!signal.aborted) await api.update(EndpointSlice, withTriggerTime(slice, triggerTime));
    }
    for (const slice of plan.remove) {
      if (!signal.aborted)
        await api.delete(EndpointSlice, keyOf(slice), { preconditions: { uid: slice.metadata.uid } });
    }
    return balancesZones(service) ? requeueAfter(zoneCheckMs) : done();
  }

  private endpointsOf(service: Service, pods: readonly Pod[]): ServiceEndpoint[] {
    return familiesOf(service).flatMap((family) => {
      const endpoints = pods.flatMap((pod) => {
        const node = this.nodes.get({ namespace: '', name: pod.spec.nodeName ?? '' });
        return serviceEndpoint(service, pod, node, family) ?? [];
      });
      return balancesZones(service) ? withZoneHints(endpoints, this.nodes.list()) : endpoints;
    });
  }
}

/** An empty list in JSON would be a managed field. Upstream's controller sends protobuf, which has none. */
function withoutEmptyLists({ endpoints, ports, ...slice }: Draft<EndpointSlice>): Draft<EndpointSlice> {
  return {
    ...slice,
    ...(endpoints?.length ? { endpoints } : {}),
    ...(ports?.length ? { ports } : {}),
  } as Draft<EndpointSlice>;
}

function serviceOfSlice({ metadata }: EndpointSlice): string[] {
  if (metadata.labels?.[managedByLabel] !== managedBy) return [];
  return [`${metadata.namespace}/${metadata.labels[serviceNameLabel]}`];
}
