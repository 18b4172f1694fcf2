import type { Pod } from '@orrery/api/objects';
import { allowsDns, ClusterZone, dnsConfig } from '@orrery/api/routing';
import type { RoutingObjects } from './watch-routing.ts';

/** Where the `ipBlock` of a policy would find cluster DNS: among the pods. */
const dnsAddress = '10.244.0.1';
const aliasesMax = 8;

type Addresses = readonly string[] | 'foreign';

/** What the pod's resolver would return, with its `/etc/hosts`, its search domains and cluster DNS. */
export function resolveName(objects: RoutingObjects, pod: Pod, host: string): Addresses {
  const { clusterDomain, policies, namespaces } = objects;
  const { namespace = '' } = pod.metadata;
  const { hostAliases, hostname = pod.metadata.name, subdomain } = pod.spec;
  const alias = hostAliases?.find(({ hostnames }) => hostnames?.includes(host));
  if (alias) return [alias.ip];
  if (host === `${hostname}.${subdomain}.${namespace}.svc.${clusterDomain}`) return [pod.status.podIP ?? ''];
  const own = policies.list(namespace);
  if (own.length > 0 && !allowsDns({ policies: own, namespaces: namespaces.list() }, pod, dnsAddress)) return [];
  const machineDns = { servers: [], searches: [], options: [] };
  const { servers, searches } = dnsConfig(pod, { clusterDns: [dnsAddress], clusterDomain, machineDns });
  const name = host.toLowerCase().replace(/\.$/, '');
  const tried = servers.length === 0 ? [] : [...searches.map((domain) => `${name}.${domain}`), name];
  for (const candidate of tried) {
    const found = inZone(objects, candidate, aliasesMax);
    if (found) return found;
  }
  return beyondZone(objects, name);
}

function inZone(objects: RoutingObjects, name: string, aliasesLeft: number): Addresses | undefined {
  const records = new ClusterZone({ ...objects, serviceIp: dnsAddress }, objects).lookUp(name);
  if (typeof records === 'string' || records.length === 0) return undefined;
  const [first] = records;
  if (first?.type !== 'CNAME')
    return records.flatMap((one) => (one.type === 'A' || one.type === 'AAAA' ? one.data : []));
  return aliasesLeft === 0 ? [] : (inZone(objects, first.data, aliasesLeft - 1) ?? beyondZone(objects, first.data));
}

/** No server outside has a name that is meant for the cluster. */
function beyondZone({ services, namespaces }: RoutingObjects, name: string): Addresses {
  const [, second, ...rest] = name.split('.');
  const isOfCluster =
    second === undefined ||
    rest.includes('svc') ||
    namespaces.get({ namespace: '', name: second }) !== undefined ||
    services.list().some(({ metadata }) => metadata.name === second);
  return isOfCluster ? [] : 'foreign';
}
