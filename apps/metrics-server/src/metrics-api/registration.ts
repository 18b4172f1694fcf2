import { metricsGroup as group } from '@orrery/api/metrics';
import { APIService, EndpointSlice, isAlreadyExists, keyOf, Service } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { type InstancePlace, ownSliceKey, serverSliceLabels } from '@orrery/service';

export const apiServiceKey = (version: string) => ({ namespace: '', name: `${version}.${group}` });
export const serviceKey = { namespace: 'kube-system', name: 'orrery-metrics' };

/**
 * Leads the API server here, unless the APIService names another Service. All its other fields are as in metrics-server's own manifest, so
 * that applying that over it leaves nothing of ours.
 */
export async function register(
  api: ApiClient,
  version: string,
  current: APIService | undefined,
  instance: InstancePlace,
  port: number,
): Promise<void> {
  if (current && !isOurs(current)) return;
  await publishAddress(api, instance, port);
  if (current) return;
  const spec = {
    group,
    version,
    service: serviceKey,
    insecureSkipTLSVerify: true,
    groupPriorityMinimum: 100,
    versionPriority: 100,
  };
  await api.create(APIService, { metadata: apiServiceKey(version), spec }).catch((error: unknown) => {
    if (!isAlreadyExists(error)) throw error;
  });
}

/** An API that is registered and does not answer keeps namespaces from being deleted. */
export async function unregister(api: ApiClient, current: APIService | undefined): Promise<void> {
  if (current && isOurs(current)) await api.delete(APIService, keyOf(current));
}

function isOurs({ spec: { service } }: APIService): boolean {
  return service?.namespace === serviceKey.namespace && service.name === serviceKey.name;
}

async function publishAddress(api: ApiClient, instance: InstancePlace, port: number): Promise<void> {
  const { advertiseAddress: address, serverNode } = instance;
  const key = ownSliceKey(serviceKey, instance);
  if (!(await api.get(Service, serviceKey)))
    await api.create(Service, { metadata: serviceKey, spec: { clusterIP: 'None', ports: [{ port: 443 }] } });
  const place = {
    endpoints: [{ addresses: [address], ...(serverNode && { nodeName: serverNode }) }],
    ports: [{ port }],
  };
  const labels = {
    'kubernetes.io/service-name': serviceKey.name,
    'endpointslice.kubernetes.io/managed-by': serviceKey.name,
    ...(serverNode && serverSliceLabels),
  };
  const slice = await api.get(EndpointSlice, key);
  if (!slice) await api.create(EndpointSlice, { metadata: { ...key, labels }, addressType: 'IPv4', ...place });
  else if (slice.ports?.[0]?.port !== port || slice.endpoints?.[0]?.addresses[0] !== address)
    await api.update(EndpointSlice, { ...slice, ...place });
}
