import { EndpointSlice, type ObjectKey } from '@orrery/api/objects';
import type { ApiClient, Lister } from '@orrery/client';
import type { PlannedCluster } from '../cluster/planned-cluster.ts';

const label = 'orrery.local/server-endpoints';

/** Marks the EndpointSlices of built-in services in a cluster of several servers. kube-proxy probes their endpoints. */
export const serverSliceLabels = { [label]: 'true' } as const;

export function isServerSlice({ metadata }: Pick<EndpointSlice, 'metadata'>): boolean {
  return metadata.labels?.[label] !== undefined;
}

/** The addresses that are known to be servers'. Slices in users' namespaces do not count, since anybody could write one. */
export function serverAddresses(slices: readonly EndpointSlice[]): Set<string> {
  const isTrusted = ({ metadata: { namespace, name } }: EndpointSlice) =>
    namespace === 'kube-system' || (namespace === 'default' && name === 'kubernetes');
  const endpoints = slices.filter((one) => isServerSlice(one) && isTrusted(one)).flatMap((one) => one.endpoints ?? []);
  return new Set(endpoints.flatMap(({ addresses }) => addresses));
}

/** Where an instance of a built-in service is reached. */
export interface InstancePlace {
  readonly advertiseAddress: string;
  /** The node of its server, where each of several servers runs an instance. */
  readonly serverNode?: string | undefined;
}

export function plannedServerNode({ serverNumber, nodes: [serverNode] }: PlannedCluster): { serverNode?: string } {
  return serverNumber && serverNode ? { serverNode } : {};
}

/** Instances have different ports, and so a slice each. It is named after the address, so a host that replaces another takes its slice over. */
export function ownSliceKey({ namespace, name }: ObjectKey, place: InstancePlace): ObjectKey {
  return { namespace, name: place.serverNode ? `${name}-${place.advertiseAddress}` : name };
}

/** Deletes the slice that this instance kept while its server was the only one. */
export async function deleteSingleServerSlice(
  api: ApiClient,
  slices: Pick<Lister<EndpointSlice>, 'get'>,
  service: ObjectKey,
  { serverNode, advertiseAddress }: InstancePlace,
): Promise<void> {
  if (serverNode && slices.get(service)?.endpoints?.[0]?.addresses[0] === advertiseAddress)
    await api.delete(EndpointSlice, service);
}
