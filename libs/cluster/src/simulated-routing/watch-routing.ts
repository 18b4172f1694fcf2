import { EndpointSlice, isOnPodNetwork, Namespace, NetworkPolicy, Pod, Service } from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import { serviceIndexes, sliceIndexes } from '@orrery/dns';
import { Manager, type ServiceContext, type Startup } from '@orrery/service';

/** The objects that decide where a connection goes. */
export interface RoutingObjects {
  readonly clusterDomain: string;
  readonly services: Lister<Service>;
  readonly slices: Lister<EndpointSlice>;
  readonly pods: Lister<Pod>;
  readonly namespaces: Lister<Namespace>;
  readonly policies: Lister<NetworkPolicy>;
}

/** Resolves when the caches are filled. They are kept until `startup` stops. */
export async function watchRouting(
  context: Pick<ServiceContext, 'bus' | 'subjects' | 'host'>,
  clusterDomain: string,
  startup: Startup,
): Promise<RoutingObjects> {
  const { informers } = new Manager({ ...context, instance: 'simulated-network' }, { user: 'system:admin' });
  const address = (pod: Pod) => (isOnPodNetwork(pod) && pod.status.podIP ? [pod.status.podIP] : []);
  const objects = {
    clusterDomain,
    services: informers.for(Service, { indexes: serviceIndexes }).lister,
    slices: informers.for(EndpointSlice, { indexes: sliceIndexes }).lister,
    pods: informers.for(Pod, { indexes: { address } }).lister,
    namespaces: informers.for(Namespace).lister,
    policies: informers.for(NetworkPolicy).lister,
  };
  await startup.run(informers);
  return objects;
}
