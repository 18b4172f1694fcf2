import { type EndpointSlice, isIp, type Service, standardIp } from '../objects.ts';
import { addressOfLabel, addressOfReverseName, labelOf } from './address-names.ts';

/** Caches with `serviceIndexes` and `sliceIndexes`. */
export interface KnownObjects {
  readonly services: Lister<Service>;
  readonly slices: Lister<EndpointSlice>;
}

interface ZoneSettings {
  readonly clusterDomain: string;
  readonly serviceIp: string;
  /** Addresses of names outside the domain. */
  readonly hosts?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The part of an informer's lister that the zone reads. */
interface Lister<T> {
  get(key: { readonly namespace: string; readonly name: string }): T | undefined;
  list(namespace?: string): readonly T[];
  byIndex(index: string, value: string): readonly T[];
}

/** A resource record, in the form that `dns-packet` encodes. */
type Answer = { name: string; ttl: number } & (
  | { type: 'A' | 'AAAA' | 'CNAME' | 'NS' | 'PTR'; data: string }
  | { type: 'TXT'; data: string }
  | { type: 'SRV'; data: { priority: number; weight: number; target: string; port: number } }
  | { type: 'SOA'; data: { mname: string; rname: string } }
);

export const serviceIndexes = { address: clusterIpsOf };
export const sliceIndexes = {
  service: (slice: EndpointSlice) => [serviceNameOf(slice)],
  address: (slice: EndpointSlice) => hostsOf(slice).map(({ address }) => address),
};

/** All records of a name, of whatever type; `missing` where the zone has no such name. */
type Records = Answer[] | 'missing';

interface Port {
  readonly name?: string;
  readonly protocol?: string;
  readonly port?: number;
}

/** A ready endpoint, with the label under which it stands below its service. */
interface EndpointHost {
  readonly label: string;
  readonly address: string;
  readonly ports: readonly Port[];
}

/** Seconds for which a client may keep a record, or that a name is missing. */
const ttl = 5;
/** Of Kubernetes' specification of DNS-based service discovery. */
const schemaVersion = '1.1.0';

/** The names of a cluster. Each is looked up in the caches when it is asked for, so a change of an object costs nothing here. */
export class ClusterZone {
  /** Goes with replies that have no records, and says how long they hold. */
  readonly authority: Answer;
  private readonly domain: string;
  private readonly serviceIp: string;
  private readonly fixed: ReadonlyMap<string, readonly string[]>;

  constructor(
    { clusterDomain: name, serviceIp, hosts = {} }: ZoneSettings,
    private readonly known: KnownObjects,
  ) {
    this.domain = name;
    this.serviceIp = serviceIp;
    this.fixed = new Map(Object.entries(hosts));
    const times = { serial: 1, refresh: 7200, retry: 1800, expire: 86_400, minimum: ttl };
    this.authority = {
      name,
      type: 'SOA',
      ttl,
      data: { mname: `ns.dns.${name}`, rname: `hostmaster.${name}`, ...times },
    };
  }

  /** `name` is in lower case, without a dot at its end. `foreign`: other servers have to be asked. */
  lookUp(name: string): Records | 'foreign' {
    const { domain } = this;
    if (name === domain) return [this.authority, { name, type: 'NS', ttl, data: `ns.dns.${domain}` }];
    const addresses = this.fixed.get(name);
    if (addresses) return addressRecords(name, addresses);
    if (!name.endsWith(`.${domain}`)) return this.pointers(name);
    const relative = name.slice(0, -domain.length - 1);
    if (relative === 'dns-version') return [{ name, type: 'TXT', ttl, data: schemaVersion }];
    if (relative === 'ns.dns') return addressRecords(name, [this.serviceIp]);
    const [kind, namespace, object, ...below] = relative.split('.').reverse();
    if (kind !== 'svc' && kind !== 'pod') return relative === 'dns' ? [] : 'missing';
    if (namespace === undefined) return [];
    // A pod's search path tries `NAME.svc` for every short name, and musl stops searching at a name that exists.
    if (object === undefined) return kind === 'pod' || this.known.services.list(namespace).length > 0 ? [] : 'missing';
    if (kind === 'pod') {
      const address = addressOfLabel(object);
      return address === undefined || below.length > 0 ? 'missing' : addressRecords(name, [address]);
    }
    const service = this.known.services.get({ namespace, name: object });
    return service ? this.ofService(name, service, below) : 'missing';
  }

  /** `below`: the labels before the service's name, the nearest first. */
  private ofService(name: string, service: Service, below: readonly string[]): Records {
    const [first, second] = below;
    const { type, externalName = '' } = service.spec;
    if (below.length > (type === 'ExternalName' ? 0 : 2)) return 'missing';
    if (type === 'ExternalName') return [{ name, type: 'CNAME', ttl, data: externalName.replace(/\.$/, '') }];
    if (first === undefined) {
      const own = clusterIpsOf(service);
      const addresses = own.length > 0 ? own : this.hosts(service).map(({ address }) => address);
      return orMissing([...addressRecords(name, addresses), ...this.portRecords(name, service, () => true)]);
    }
    const hasProtocol = ({ protocol = 'TCP' }: Port) => `_${protocol.toLowerCase()}` === first;
    if (second !== undefined)
      return orMissing(this.portRecords(name, service, (port) => hasProtocol(port) && `_${port.name}` === second));
    if (service.spec.ports?.some(hasProtocol)) return [];
    const named = this.hosts(service).filter(({ label }) => label === first);
    return orMissing(
      addressRecords(
        name,
        named.map(({ address }) => address),
      ),
    );
  }

  /** SRV records lead to the service, or for a headless one to each endpoint. */
  private portRecords(name: string, service: Service, isAsked: (port: Port) => boolean): Answer[] {
    const own = this.fullName(nameOf(service));
    const servers: { target: string; ports: readonly Port[] }[] =
      clusterIpsOf(service).length > 0
        ? [{ target: own, ports: service.spec.ports ?? [] }]
        : this.hosts(service).map(({ label, ports }) => ({ target: `${label}.${own}`, ports }));
    const places = new Map<string, { target: string; port: number }>();
    for (const { target, ports } of servers) {
      // Peers find each other by the records of a headless service without ports: they have port 0.
      for (const { port = 0 } of (ports.length > 0 ? ports : [{}]).filter(isAsked))
        places.set(`${target}:${port}`, { target, port });
    }
    const weight = Math.max(1, Math.floor(100 / places.size));
    return [...places.values()].map((place) => ({ name, type: 'SRV', ttl, data: { priority: 0, weight, ...place } }));
  }

  private pointers(name: string): Answer[] | 'foreign' {
    const address = addressOfReverseName(name);
    if (address === undefined) return 'foreign';
    const ofEndpoints = this.known.slices.byIndex('address', address).flatMap((slice) =>
      hostsOf(slice)
        .filter((host) => host.address === address)
        .map(({ label }) => `${label}.${serviceNameOf(slice)}`),
    );
    const all = [...new Set([...this.known.services.byIndex('address', address).map(nameOf), ...ofEndpoints])];
    // A pod that has a host name is known by that alone, in however many services it is.
    const named = all.filter((target) => !target.startsWith(`${labelOf(address)}.`));
    if (all.length === 0) return 'foreign';
    return (named.length > 0 ? named : all).map((target) => ({ name, type: 'PTR', ttl, data: this.fullName(target) }));
  }

  private hosts(service: Service): EndpointHost[] {
    return this.known.slices.byIndex('service', nameOf(service)).flatMap(hostsOf);
  }

  private fullName(name: string): string {
    return `${name}.svc.${this.domain}`;
  }
}

function nameOf({ metadata }: Service): string {
  return `${metadata.name}.${metadata.namespace}`;
}

function serviceNameOf({ metadata }: EndpointSlice): string {
  return `${metadata.labels?.['kubernetes.io/service-name'] ?? ''}.${metadata.namespace}`;
}

function clusterIpsOf({ spec }: Service): string[] {
  return (spec.clusterIPs ?? []).filter((address) => address !== 'None').map(standardIp);
}

function hostsOf({ metadata, addressType, endpoints, ports }: EndpointSlice): EndpointHost[] {
  if (addressType === 'FQDN' || !metadata.labels?.['kubernetes.io/service-name']) return [];
  return (endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false)
    .flatMap(({ hostname, addresses }) =>
      addresses
        .map((address) => (isIp(standardIp(address)) ? standardIp(address) : address))
        .map((address) => ({ label: hostname || labelOf(address), address, ports: ports ?? [] })),
    );
}

function addressRecords(name: string, addresses: readonly string[]): Answer[] {
  return [...new Set(addresses)].map((data) => ({ name, type: data.includes(':') ? 'AAAA' : 'A', ttl, data }));
}

function orMissing(records: Answer[]): Records {
  return records.length > 0 ? records : 'missing';
}
