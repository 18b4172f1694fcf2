import type { ApiObject, Draft, EndpointSlice, LoadBalancerIngress, ObjectKey, Service } from '@orrery/api/objects';
import { ownerReference } from '@orrery/client';
import { type InstancePlace, ownSliceKey, serverSliceLabels } from '@orrery/service';
import { serviceNameLabel } from '../references/endpoint-pools.ts';
import type { Entrance } from './entrance.ts';

/** Marks the controller's own Services and slices; no others are changed. */
const entranceLabel = 'orrery.local/entrance';

export type EntranceKind = 'ingress' | 'gateway';

/** `undefined` for an object that is not the controller's. */
export function entranceKindOf({ metadata }: ApiObject): string | undefined {
  return metadata.labels?.[entranceLabel];
}

/** Where an entrance answers, as the Service with its key tells. */
export function addressesOf(service: Service | undefined): Pick<LoadBalancerIngress, 'ip' | 'hostname'>[] {
  const points = service && entranceKindOf(service) ? service.status.loadBalancer?.ingress : [];
  return (points ?? []).map(({ ip, hostname }) => ({ ip, hostname }));
}

/** Why an entrance cannot have the Service that has its key. */
export function nameConflict(service: Service | undefined): string | undefined {
  if (!service || entranceKindOf(service)) return undefined;
  return `the name ${service.metadata.namespace}/${service.metadata.name} is taken by another Service`;
}

/** What users have added to the `present` Service stays. There are no node ports unless they ask: those are open at all of a node's addresses. */
export function entranceService(
  kind: EntranceKind,
  { key, owner, address, listeners }: Entrance,
  present: Service | undefined,
): Draft<Service> {
  const ports = [...new Set(listeners.map(({ port }) => port))].map((port) => ({
    ...present?.spec.ports?.find((one) => one.port === port),
    ...namedPort(port, port),
  }));
  return {
    metadata: { ...key, labels: { [entranceLabel]: kind }, ownerReferences: owner && [owner] },
    spec: {
      ...(!present && { type: 'LoadBalancer', allocateLoadBalancerNodePorts: false }),
      loadBalancerIP: address,
      ports,
    },
  };
}

/** `boundPorts` are those on the machine, by the listeners' ports. */
export function entranceSlice(
  key: ObjectKey,
  service: Service,
  place: InstancePlace,
  boundPorts: ReadonlyMap<number, number>,
): Draft<EndpointSlice> {
  const { advertiseAddress: address, serverNode: nodeName } = place;
  // A server prefers its own instance, which saves a hop and keeps the client's address.
  const onServer = nodeName && { nodeName, hints: { forNodes: [{ name: nodeName }] } };
  const labels = {
    [entranceLabel]: entranceKindOf(service) ?? '',
    [serviceNameLabel]: key.name,
    'endpointslice.kubernetes.io/managed-by': 'orrery-ingress-controller',
    ...(nodeName && serverSliceLabels),
  };
  return {
    metadata: {
      ...ownSliceKey(key, place),
      labels,
      ownerReferences: [{ ...ownerReference(service), apiVersion: 'v1', kind: 'Service' }],
    },
    addressType: 'IPv4',
    endpoints: [{ addresses: [address], conditions: { ready: true }, ...onServer }],
    ports: [...boundPorts].map(([port, bound]) => namedPort(port, bound)),
  };
}

function namedPort(listenerPort: number, port: number) {
  return { name: `port-${listenerPort}`, protocol: 'TCP', port };
}
