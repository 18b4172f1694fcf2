import { type ApiObject, isNotFound, type Lease, type ResourceInfo } from '@orrery/api';
import { type Clock, formatMicroTime, type Milliseconds, parseTime } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { SystemWriter } from '../registry/system-writer.ts';

const namespace = 'kube-system';
const prefix = 'apiserver-endpoint-';
/** Outlasts one missed renewal. */
const leaseDurationSeconds = 25;

interface Sighting {
  readonly renewTime: string;
  /** When this server first saw that `renewTime`, by its monotonic clock. */
  readonly at: Milliseconds;
  readonly isListed: boolean;
}

/** API servers find each other's addresses in a Lease each, as upstream's do in etcd's `masterleases`. */
export class EndpointLeases {
  /** By name. Hosts' clocks differ, so a Lease expires when this server has seen no renewal for its duration. */
  private sightings = new Map<string, Sighting>();

  constructor(
    private readonly leases: ResourceInfo,
    private readonly writer: SystemWriter,
    private readonly cache: ObjectCache,
    private readonly clock: Clock,
    private readonly address: string,
    private readonly hasPeerServers: boolean,
  ) {}

  /** Returns the addresses of all API servers. */
  async renew(): Promise<string[]> {
    const { leases, writer, address } = this;
    const name = prefix + address;
    const spec = { holderIdentity: address, leaseDurationSeconds, renewTime: formatMicroTime(this.clock.now()) };
    const create = () => writer.ensure(leases, { metadata: { namespace, name }, spec });
    const update = () => writer.modify(leases, namespace, name, '', ({ object }) => ({ ...object, spec }) as ApiObject);
    // Another server may delete an expired Lease at this moment.
    if (!(await create()))
      await update().catch((error: unknown) => (isNotFound(error) ? create() : Promise.reject(error)));
    return [address, ...(await this.others())].sort();
  }

  /** Returns the addresses of those that stay. */
  async release(): Promise<string[]> {
    await this.writer.delete(this.leases, namespace, prefix + this.address);
    return this.others();
  }

  private async others(): Promise<string[]> {
    await this.cache.waitUntilFresh();
    const all = this.cache.resource('coordination.k8s.io', 'leases');
    const before = this.sightings;
    const now = this.clock.monotonic();
    const sightings = new Map<string, Sighting>();
    for (const { object } of all.range(`/registry/coordination.k8s.io/leases/${namespace}/${prefix}`)) {
      const { metadata, spec } = object as Lease;
      const [last, renewTime] = [before.get(metadata.name), spec?.renewTime ?? ''];
      const isListed = last !== undefined || this.seemsLive(renewTime);
      const sighting = last?.renewTime === renewTime ? last : { renewTime, at: now, isListed };
      if (now - sighting.at > leaseDurationSeconds * 1_000)
        await this.writer.delete(this.leases, namespace, metadata.name);
      else sightings.set(metadata.name, sighting);
    }
    this.sightings = sightings;
    const addresses = [...sightings].flatMap(([name, { isListed }]) => (isListed ? name.slice(prefix.length) : []));
    return addresses.filter((address) => address !== this.address);
  }

  /** At first sight. Among several servers, nodes probe each address. Elsewhere an old Lease may be a backup's, and is listed only once it is renewed. */
  private seemsLive(renewTime: string): boolean {
    const age = this.clock.now() - (parseTime(renewTime) ?? 0);
    return this.hasPeerServers || Math.abs(age) <= leaseDurationSeconds * 1_000;
  }
}
