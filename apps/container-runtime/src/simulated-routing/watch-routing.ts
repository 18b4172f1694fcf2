import { EndpointSlice, isOnPodNetwork, Namespace, NetworkPolicy, Node, Pod, Service } from '@orrery/api/objects';
import { serviceIndexes, sliceIndexes } from '@orrery/api/routing';
import type { Lister } from '@orrery/client';
import { Manager, type ServiceContext, type Startup } from '@orrery/service';

/** The objects that decide where a connection goes. */
export interface RoutingObjects {
  readonly clusterDomain: string;
  readonly services: Lister<Service>;
  readonly slices: Lister<EndpointSlice>;
  readonly pods: Lister<Pod>;
  readonly namespaces: Lister<Namespace>;
  readonly policies: Lister<NetworkPolicy>;
  /** Nodes are not watched: they change often, and are needed only when one has no runtime. */
  readNode(name: string): Promise<Node | undefined>;
}

/** Resolves when the caches are filled. They are kept until `startup` stops. */
export async function watchRouting(
  { bus, subjects, host }: Pick<ServiceContext, 'bus' | 'subjects' | 'host'>,
  user: string,
  clusterDomain: string,
  startup: Startup,
): Promise<RoutingObjects> {
  const { informers, cluster } = new Manager({ bus, subjects, host, instance: 'simulated-network' }, { user });
  const address = (pod: Pod) => (isOnPodNetwork(pod) && pod.status.podIP ? [pod.status.podIP] : []);
  const objects = {
    clusterDomain,
    services: informers.for(Service, { indexes: serviceIndexes }).lister,
    slices: informers.for(EndpointSlice, { indexes: sliceIndexes }).lister,
    pods: informers.for(Pod, { indexes: { address } }).lister,
    namespaces: informers.for(Namespace).lister,
    policies: informers.for(NetworkPolicy).lister,
    readNode: (name: string) => cluster.api.get(Node, { namespace: '', name }),
  };
  await startup.run(informers);
  return objects;
}
