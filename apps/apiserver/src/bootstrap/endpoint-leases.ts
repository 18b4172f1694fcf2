import { type ApiObject, isNotFound, type Lease, type ResourceInfo } from '@orrery/api';
import { type Clock, formatMicroTime, parseTime } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { SystemWriter } from '../registry/system-writer.ts';

const namespace = 'kube-system';
const prefix = 'apiserver-endpoint-';
/** Outlasts one missed renewal. */
const leaseDurationSeconds = 25;

/** API servers find each other's addresses in a Lease each, as upstream's do in etcd's `masterleases`. */
export class EndpointLeases {
  constructor(
    private readonly leases: ResourceInfo,
    private readonly writer: SystemWriter,
    private readonly cache: ObjectCache,
    private readonly clock: Clock,
    private readonly address: string,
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
    await this.delete(prefix + this.address);
    return this.others();
  }

  private async others(): Promise<string[]> {
    await this.cache.waitUntilFresh();
    const all = this.cache.resource('coordination.k8s.io', 'leases');
    const addresses: string[] = [];
    for (const { object } of all.range(`/registry/coordination.k8s.io/leases/${namespace}/${prefix}`)) {
      const { metadata, spec } = object as Lease;
      const age = this.clock.now() - (parseTime(spec?.renewTime ?? '') ?? 0);
      // A restore can set the clock back.
      if (Math.abs(age) > leaseDurationSeconds * 1_000) await this.delete(metadata.name);
      else addresses.push(metadata.name.slice(prefix.length));
    }
    return addresses.filter((address) => address !== this.address);
  }

  private async delete(name: string): Promise<void> {
    await this.writer.delete(this.leases, namespace, name).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}
