import { isServerSlice } from '@orrery/service';
import { type Authority, readyEndpoints, type ServiceResolver } from '../webhooks/service-resolver.ts';
import type { RemoteApiService } from './api-services.ts';

/** The instances of a built-in service that runs on several servers; none for other Services. This host's is first, so the loss of another goes unnoticed. */
export function serverInstances(
  resolver: Pick<ServiceResolver, 'service' | 'slices'>,
  { spec }: RemoteApiService,
  ownAddress: string,
): Authority[] {
  const { namespace, name, port } = spec.service;
  const service = resolver.service(namespace, name);
  const slices = resolver.slices(namespace, name).filter(isServerSlice);
  if (!service || slices.length === 0) return [];
  return readyEndpoints(service, slices, port)
    .map((endpoint) => ({ host: endpoint.host, port: endpoint.port, simulated: false }))
    .sort((a, b) => Number(b.host === ownAddress) - Number(a.host === ownAddress));
}
