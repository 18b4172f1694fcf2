import {
  deepEqual,
  EndpointSlice,
  isConflict,
  isNotFound,
  keyOf,
  keyText,
  type LoadBalancerIngress,
  Node,
  type ObjectKey,
  Service,
} from '@orrery/api/objects';
import { type ApiClient, type EventRecorder, type Informers, isTerminating, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter, watch } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { Cloud, LoadBalancer } from '../cloud.ts';
import { servingNodes } from './serving-nodes.ts';

const finalizer = 'service.kubernetes.io/load-balancer-cleanup';
const retryDelay: Milliseconds = 5_000;
const serviceIndexes = { type: ({ spec }: Service) => [spec.type ?? ''] };

/** The Services of the type LoadBalancer. */
export function balancedServices(informers: Informers): Service[] {
  return informers.for(Service).lister.byIndex('type', 'LoadBalancer');
}

/** Keeps a load balancer in the cloud for each Service that asks for one. The finalizer holds the Service until its load balancer is gone. */
@Reconciler({
  for: Service,
  name: 'service-lb-controller',
  watches: [
    watch(Node, (_, informers) => balancedServices(informers).map(keyOf)),
    watch(EndpointSlice, (slice) => [serviceOf(slice)]),
  ],
})
export class ServiceReconciler {
  private readonly services: Lister<Service>;
  private readonly slices: Lister<EndpointSlice>;
  private readonly nodes: Lister<Node>;
  /** What the cloud was last told of each Service, and the status that came of it. */
  private readonly ensured = new Map<string, { readonly balancer: LoadBalancer; readonly status: unknown }>();
  /** The failure that each Service has an event for. */
  private readonly failures = new Map<string, string>();

  constructor(
    private readonly cloud: Cloud,
    informers: Informers,
    private readonly events: EventRecorder,
  ) {
    this.services = informers.for(Service, { indexes: serviceIndexes }).lister;
    this.slices = informers.for(EndpointSlice, { indexes: { service: (slice) => [keyText(serviceOf(slice))] } }).lister;
    this.nodes = informers.for(Node).lister;
  }

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const id = keyText(key);
    const service = this.services.get(key);
    const isWanted =
      service?.spec.type === 'LoadBalancer' && !service.spec.loadBalancerClass && !isTerminating(service);
    try {
      if (isWanted) await this.ensure(service, api);
      else if (service && isGuarded(service) && !service.spec.loadBalancerClass) await this.release(service, api);
      // Somebody has taken the finalizer off.
      else if (this.ensured.has(id) || this.failures.has(id)) await this.cloud.deleteLoadBalancer(key);
    } catch (error) {
      if (!service || signal.aborted || isConflict(error) || isNotFound(error)) throw error;
      const message = `Error syncing load balancer: failed to ${isWanted ? 'ensure' : 'delete'} load balancer: ${(error as Error).message}`;
      if (this.failures.get(id) !== message) this.events.event(service, 'Warning', 'SyncLoadBalancerFailed', message);
      this.failures.set(id, message);
      this.ensured.delete(id);
      return requeueAfter(retryDelay);
    }
    this.failures.delete(id);
    if (!isWanted) this.ensured.delete(id);
    return done();
  }

  private async ensure(found: Service, api: ApiClient): Promise<void> {
    const service = isGuarded(found) ? found : await api.update(Service, withGuard(found, true));
    const balancer = this.balancerOf(service);
    const id = keyText(balancer);
    const before = this.ensured.get(id);
    if (deepEqual(before, { balancer, status: service.status.loadBalancer })) return;
    const isOnlyNodes = deepEqual(before, {
      balancer: { ...balancer, nodes: before?.balancer.nodes },
      status: service.status.loadBalancer,
    });
    if (!isOnlyNodes && !this.failures.has(id))
      this.events.event(service, 'Normal', 'EnsuringLoadBalancer', 'Ensuring load balancer');
    const ingress = await this.cloud.ensureLoadBalancer(balancer);
    const written = ingress ? await writeStatus(api, service, ingress) : service;
    this.ensured.set(id, { balancer, status: written.status.loadBalancer });
    if (!ingress) return;
    if (isOnlyNodes)
      this.events.event(service, 'Normal', 'UpdatedLoadBalancer', 'Updated load balancer with new hosts');
    else this.events.event(service, 'Normal', 'EnsuredLoadBalancer', 'Ensured load balancer');
  }

  private async release(service: Service, api: ApiClient): Promise<void> {
    const key = keyOf(service);
    if (!this.failures.has(keyText(key)))
      this.events.event(service, 'Normal', 'DeletingLoadBalancer', 'Deleting load balancer');
    await this.cloud.deleteLoadBalancer(key);
    this.ensured.delete(keyText(key));
    await api.update(Service, withGuard(await writeStatus(api, service, []), false));
    this.events.event(service, 'Normal', 'DeletedLoadBalancer', 'Deleted load balancer');
  }

  private balancerOf(service: Service): LoadBalancer {
    const key = keyOf(service);
    const names = servingNodes(service, this.slices.byIndex('service', keyText(key)), this.nodes.list());
    const nodes = names.map((name) => ({
      name,
      addresses: this.nodes.get({ namespace: '', name })?.status.addresses ?? [],
    }));
    return { ...key, annotations: service.metadata.annotations ?? {}, spec: service.spec, nodes };
  }
}

async function writeStatus(api: ApiClient, service: Service, points: readonly LoadBalancerIngress[]): Promise<Service> {
  const ingress = points.map((point) => (point.ip ? { ipMode: 'VIP', ...point } : point));
  if (deepEqual(service.status.loadBalancer?.ingress ?? [], ingress)) return service;
  return api.updateStatus(Service, { ...service, status: { ...service.status, loadBalancer: { ingress } } });
}

function isGuarded({ metadata }: Service): boolean {
  return metadata.finalizers?.includes(finalizer) ?? false;
}

function withGuard(service: Service, isOn: boolean): Service {
  const others = service.metadata.finalizers?.filter((name) => name !== finalizer) ?? [];
  return { ...service, metadata: { ...service.metadata, finalizers: isOn ? [...others, finalizer] : others } };
}

function serviceOf(slice: EndpointSlice): ObjectKey {
  return { ...keyOf(slice), name: slice.metadata.labels?.['kubernetes.io/service-name'] ?? '' };
}
