import {
  type ApiObject,
  type Draft,
  deepEqual,
  EndpointSlice,
  isAlreadyExists,
  isConflict,
  isNotFound,
  isRecord,
  keyOf,
  keyText,
  type ResourceType,
  Service,
} from '@orrery/api/objects';
import { type ApiClient, type EventRecorder, isTerminating, type Lister } from '@orrery/client';
import { forEachBounded } from '@orrery/runtime';
import { deleteSingleServerSlice, type InstancePlace, ownSliceKey } from '@orrery/service';
import type { Entrance, Plan, Warning } from './entrance.ts';
import { type EntranceKind, entranceKindOf, entranceService, entranceSlice } from './entrance-objects.ts';

interface WriterContext {
  readonly events: EventRecorder;
  /** With the index `entrance`, by `entranceKindOf`. */
  readonly services: Lister<Service>;
  readonly slices: Lister<EndpointSlice>;
  readonly place: InstancePlace;
}

const writesAtOnceMax = 8;

/** Brings the API to what a plan says. */
export class PlanWriter {
  /** The warnings of the last plan, which have their events. */
  private told = new Set<string>();

  constructor(
    private readonly kind: EntranceKind,
    private readonly context: WriterContext,
  ) {}

  /** A write that fails keeps no other from being done; the first failure is thrown at the end. */
  async write(
    api: ApiClient,
    { entrances, statuses, warnings }: Plan,
    bound: ReadonlyMap<Entrance, ReadonlyMap<number, number>>,
  ): Promise<void> {
    const { services } = this.context;
    this.tell(warnings);
    const wanted = new Set(entrances.map(({ key }) => keyText(key)));
    const unused = services
      .byIndex('entrance', this.kind)
      .filter((one) => !wanted.has(keyText(keyOf(one))) && !isTerminating(one));
    const writes: (() => Promise<unknown>)[] = [
      ...[...bound].map(
        ([entrance, ports]) =>
          () =>
            this.publish(api, entrance, ports),
      ),
      ...unused.map((service) => () => api.delete(Service, keyOf(service))),
      ...statuses
        .filter(({ object, status }) => !deepEqual(object.status, status))
        .map(
          ({ type, object, status }) =>
            () =>
              api.updateStatus<typeof object>(type, { ...object, status }),
        ),
    ];
    await writeAll(writes);
  }

  /** Only this instance's endpoints, for the Services that the leader has created. */
  writeSlices(api: ApiClient, bound: ReadonlyMap<Entrance, ReadonlyMap<number, number>>): Promise<void> {
    return writeAll(
      [...bound].map(([{ key }, ports]) => async () => {
        const service = this.context.services.get(key);
        if (service && entranceKindOf(service) === this.kind && !isTerminating(service))
          await this.publishSlice(api, service, ports);
      }),
    );
  }

  private tell(warnings: readonly Warning[]): void {
    const byId = new Map(warnings.map((warning) => [`${warning.object.metadata.uid} ${warning.message}`, warning]));
    for (const [id, { object, reason, message }] of byId) {
      if (!this.told.has(id)) this.context.events.event(object, 'Warning', reason, message);
    }
    this.told = new Set(byId.keys());
  }

  private async publish(api: ApiClient, entrance: Entrance, boundPorts: ReadonlyMap<number, number>): Promise<void> {
    const { services } = this.context;
    const { key } = entrance;
    const service = await this.ensure(
      api,
      Service,
      services.get(key),
      entranceService(this.kind, entrance, services.get(key)),
    );
    if (service) await this.publishSlice(api, service, boundPorts);
  }

  private async publishSlice(api: ApiClient, service: Service, boundPorts: ReadonlyMap<number, number>): Promise<void> {
    const { slices, place } = this.context;
    const key = keyOf(service);
    await this.ensure(
      api,
      EndpointSlice,
      slices.get(ownSliceKey(key, place)),
      entranceSlice(key, service, place, boundPorts),
    );
    await deleteSingleServerSlice(api, slices, key, place);
  }

  /** `undefined` where the name belongs to somebody else's object, or to one that is going. */
  private async ensure<T extends ApiObject>(
    api: ApiClient,
    type: ResourceType<T>,
    present: T | undefined,
    wanted: Draft<T>,
  ): Promise<T | undefined> {
    if (!present) return api.create(type, wanted);
    if (entranceKindOf(present) !== this.kind || isTerminating(present)) return undefined;
    return contains(present, wanted) ? present : api.patch(type, keyOf(present), { type: 'merge', body: wanted });
  }
}

async function writeAll(writes: readonly (() => Promise<unknown>)[]): Promise<void> {
  const failures: unknown[] = [];
  await forEachBounded(writes, writesAtOnceMax, async (write) => {
    await write().catch((error: unknown) => failures.push(error));
  });
  // An object that has changed, come or gone causes another plan by itself.
  const failure = failures.find((error) => !isConflict(error) && !isNotFound(error) && !isAlreadyExists(error));
  if (failure) throw failure;
}

/** Whether a merge patch would change nothing. */
function contains(present: unknown, patch: unknown): boolean {
  if (!isRecord(patch)) return patch === undefined || deepEqual(present, patch);
  return isRecord(present) && Object.entries(patch).every(([name, value]) => contains(present[name], value));
}
