import { type ComponentStatus, encodeObject, type Lease, methodNotAllowed, notFound } from '@orrery/api';
import type { Milliseconds } from '@orrery/runtime';
import { CachedObject } from '../cache/cached-object.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { Representation } from '../negotiation/representation.ts';
import type { ResourceContext } from '../registry/resource-context.ts';

type Health = { readonly status: 'True' | 'False'; readonly message: string };

const healthy: Health = { status: 'True', message: 'ok' };
const elected = ['scheduler', 'controller-manager'];
const leaseOf = (component: string): string => `kube-${component}`;

/** The Leases in `kube-system` that show the components' health. */
export const componentLeases = elected.map(leaseOf);

/** `componentstatuses`, deprecated but still requested: storage, and scheduler and controller manager where they have a leader election Lease. */
export class ComponentStatusHandler {
  constructor(
    private readonly cache: ObjectCache,
    /** From the cache, so that this responds while storage is down. */
    private readonly findLease: (name: string) => Lease | undefined,
    /** The time since its last renewal. */
    private readonly ageOf: (lease: Lease) => Milliseconds,
    private readonly represent: (context: ResourceContext) => Representation,
  ) {}

  async handle(context: ResourceContext): Promise<ApiResponse> {
    const { target, info } = context;
    switch (target.verb) {
      case 'list':
        return this.represent(context).list([...this.components().values()], { resourceVersion: '' });
      case 'get': {
        const component = this.components().get(target.name);
        if (component === undefined) throw notFound(info, target.name);
        return this.represent(context).object(component);
      }
      default:
        throw methodNotAllowed(info, target.verb);
    }
  }

  private components(): Map<string, CachedObject> {
    const components = new Map<string, CachedObject>();
    for (const name of elected) {
      const lease = this.findLease(leaseOf(name));
      if (lease) components.set(name, shown(name, leaderHealth(lease, this.ageOf(lease))));
    }
    return components.set(
      'etcd-0',
      shown('etcd-0', this.cache.filled ? healthy : { status: 'False', message: 'not reached yet' }),
    );
  }
}

function leaderHealth({ metadata, spec }: Lease, age: Milliseconds): Health {
  const { holderIdentity, renewTime = '', leaseDurationSeconds = 0 } = spec;
  const lease = `the Lease kube-system/${metadata.name}`;
  if (!holderIdentity) return { status: 'False', message: `no instance holds ${lease}` };
  if (age <= leaseDurationSeconds * 1000) return healthy;
  return { status: 'False', message: `${holderIdentity} has not renewed ${lease} since ${renewTime}` };
}

/** As if it were stored, so that it is written in every form that a client may ask for. */
function shown(name: string, health: Health): CachedObject {
  const status = {
    kind: 'ComponentStatus',
    apiVersion: 'v1',
    metadata: { name },
    conditions: [{ type: 'Healthy', ...health }],
  } as ComponentStatus;
  return new CachedObject('', 0, encodeObject(status));
}
