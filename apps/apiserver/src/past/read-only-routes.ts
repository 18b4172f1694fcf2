import { forbidden, Lease, methodNotAllowed, ResourceTable, storageKey } from '@orrery/api';
import type { ObjectRef } from '@orrery/history';
import { type Clock, parseTime } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { ObjectReader } from '../registry/object-reader.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { representationFor } from '../registry/resource-handler.ts';
import { ComponentStatusHandler } from '../subresources/component-status-handler.ts';
import type { ReviewHandler } from '../subresources/review-handler.ts';
import { scaleResponse } from '../subresources/scale-handler.ts';
import type { WatchHandler } from '../watch/watch-handler.ts';

interface ReadParts {
  /** `revision 412 (2026-01-01T12:00:00Z)`. */
  readonly moment: string;
  readonly encrypted: readonly ObjectRef[];
  readonly cache: ObjectCache;
  readonly reader: ObjectReader;
  readonly watches: WatchHandler;
  readonly reviews: ReviewHandler;
  /** Stands at the time of the revision. */
  readonly clock: Clock;
}

const connectSubresources: ReadonlySet<string> = new Set(['log', 'exec', 'attach', 'portforward', 'proxy']);
const readVerbs: ReadonlySet<string> = new Set(['get', 'list', 'watch']);

/** Serves reads and access reviews of one revision, and rejects everything else with a message that names it. */
export class ReadOnlyRoutes {
  constructor(private readonly parts: ReadParts) {}

  async handle(context: ResourceContext): Promise<ApiResponse> {
    const { moment, reviews } = this.parts;
    const { info, target } = context;
    if (info.group === 'authorization.k8s.io' || info.kind === 'SelfSubjectReview') return reviews.handle(context);
    if (connectSubresources.has(target.subresource)) {
      const detail = `${target.subresource} is not available: this is a recording of API objects at ${moment}`;
      throw forbidden(info, target.name, detail);
    }
    if (!readVerbs.has(target.verb)) throw forbidden(info, target.name, `the cluster at ${moment} is read-only`);
    this.checkReadable(context);
    return this.read(context);
  }

  private async read(context: ResourceContext): Promise<ApiResponse> {
    const { cache, reader, watches, clock } = this.parts;
    const { info, target } = context;
    const represent = () => representationFor(context, clock);
    if (target.subresource === 'scale') return scaleResponse(context, await reader.get(context));
    if (info.group === '' && info.resource === 'componentstatuses') {
      // Nobody saw the renewals of a past state.
      const ageOf = ({ spec }: Lease) => clock.now() - (parseTime(spec.renewTime ?? '') ?? 0);
      return new ComponentStatusHandler(cache, (name) => this.leaseNamed(name), ageOf, represent).handle(context);
    }
    switch (target.verb) {
      case 'get':
        return represent().object(await reader.get(context));
      case 'list':
        return reader.list(context, represent());
      case 'watch':
        return watches.watch(context, represent());
      default:
        throw methodNotAllowed(info, target.verb);
    }
  }

  /** A list without its encrypted objects would pass for the whole. */
  private checkReadable({ info, stored: { storage }, target }: ResourceContext): void {
    const isEncrypted = this.parts.encrypted.some(
      ({ group, resource, namespace, name }) =>
        group === storage.group &&
        resource === storage.resource &&
        (!info.namespaced || target.namespace === '' || target.namespace === namespace) &&
        (target.name === '' || target.name === name),
    );
    if (!isEncrypted) return;
    const fix = 'reading it needs an encryption configuration with the key of that time';
    throw forbidden(info, target.name, `the data at ${this.parts.moment} is encrypted: ${fix}`);
  }

  private leaseNamed(name: string): Lease | undefined {
    const leases = ResourceTable.builtIn().mustFind(Lease);
    const found = this.parts.cache.resource(leases.group, leases.resource).get(storageKey(leases, 'kube-system', name));
    return found?.object as Lease | undefined;
  }
}
