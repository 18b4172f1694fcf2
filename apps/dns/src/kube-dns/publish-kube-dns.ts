import { isDeepStrictEqual } from 'node:util';
import { type Draft, EndpointSlice, isAlreadyExists, isInvalid, isNotFound, Service } from '@orrery/api/objects';
import type { KnownObjects } from '@orrery/api/routing';
import type { ApiClient } from '@orrery/client';
import { deleteSingleServerSlice, type InstancePlace, ownSliceKey, serverSliceLabels } from '@orrery/service';
import type { Transport } from '../messages/query.ts';

/** Of the Service, its EndpointSlice, and the ConfigMap with the resolvers. */
export const kubeDnsKey = { namespace: 'kube-system', name: 'kube-dns' };

/** Where pods ask, and where the server is. */
export interface ServerPlace extends InstancePlace {
  readonly serviceIp: string;
  readonly ports: Readonly<Record<Transport, number>>;
}

/** Makes the Service where there is none, and leads it to this server. A Service with a selector has pods to answer, CoreDNS' for example, and is left to them. */
export async function publishKubeDns(api: ApiClient, known: KnownObjects, place: ServerPlace): Promise<void> {
  const service = known.services.get(kubeDnsKey) ?? (await createService(api, place.serviceIp));
  if (service === undefined) return;
  const wanted = sliceOf(service, place);
  const key = ownSliceKey(kubeDnsKey, place);
  await deleteSingleServerSlice(api, known.slices, kubeDnsKey, place);
  const found = known.slices.get(key);
  if (found ? isDeepStrictEqual(contentOf(found), contentOf(wanted)) : wanted.endpoints?.length === 0) return;
  try {
    await api.patch(EndpointSlice, key, { type: 'merge', body: wanted });
  } catch (error) {
    if (!isNotFound(error)) throw error;
    await api.create(EndpointSlice, wanted);
  }
}

/** `undefined` where the cache is behind: it will report the Service. */
async function createService(api: ApiClient, clusterIP: string): Promise<Service | undefined> {
  const labels = { 'k8s-app': 'kube-dns', 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'KubeDNS' };
  try {
    return await api.create(Service, {
      metadata: { ...kubeDnsKey, labels },
      spec: { clusterIP, ports: portsOf({ udp: 53, tcp: 53 }) },
    });
  } catch (error) {
    // The cluster IP is allocated before the name is checked.
    if (isAlreadyExists(error) || (isInvalid(error) && (await exists(api)))) return undefined;
    throw error;
  }
}

async function exists(api: ApiClient): Promise<boolean> {
  const { namespace, name } = kubeDnsKey;
  return (await api.list(Service, { namespace, fieldSelector: `metadata.name=${name}` })).items.length > 0;
}

function sliceOf({ metadata: { name, uid }, spec }: Service, place: ServerPlace): Draft<EndpointSlice> {
  const hasPods = Object.keys(spec.selector ?? {}).length > 0;
  return {
    metadata: {
      ...ownSliceKey(kubeDnsKey, place),
      labels: {
        'kubernetes.io/service-name': name,
        'endpointslice.kubernetes.io/managed-by': 'orrery-dns',
        ...(place.serverNode && serverSliceLabels),
      },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Service', name, uid }],
    },
    addressType: 'IPv4',
    endpoints: hasPods
      ? []
      : [
          {
            addresses: [place.advertiseAddress],
            conditions: { ready: true },
            ...(place.serverNode && { nodeName: place.serverNode }),
          },
        ],
    ports: portsOf(place.ports),
  };
}

function portsOf({ udp, tcp }: ServerPlace['ports']) {
  return [
    { name: 'dns', protocol: 'UDP', port: udp },
    { name: 'dns-tcp', protocol: 'TCP', port: tcp },
  ];
}

function contentOf({ metadata, endpoints, ports }: Draft<EndpointSlice>): unknown {
  return [metadata.ownerReferences?.[0]?.uid, endpoints ?? [], ports];
}
