import { decodeObject, noteWrite } from '@orrery/api';
import { encodeMessage, statev1 } from '@orrery/proto';
import { REGISTRY_PREFIX } from '@orrery/registry-log';
import { forEachBounded } from '@orrery/runtime';
import { type ServiceContext, Startup } from '@orrery/service';
import type { PolicyKeeper } from '../authorization/rbac/policy-keeper.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import { eventTtlSeconds } from '../registry/resource-context.ts';
import type { AddressRepair } from '../service-addresses/address-repair.ts';
import type { KeyValueStore, WriteOutcome } from '../storage/key-value-store.ts';
import { ObjectLeases } from '../storage/object-leases.ts';
import { registryPages } from '../storage/registry-pages.ts';
import { causeBeside, ownCause } from '../storage/stored-cause.ts';
import type { RequestActivity } from './request-activity.ts';

const concurrentWritesMax = 64;

/** Gives the launcher the stored objects below admission and above encryption, for snapshots: `orrery.state.v1`. */
export class StateServer {
  private readonly startup = new Startup();
  private readonly leases: ObjectLeases;

  constructor(
    private readonly store: KeyValueStore,
    private readonly cache: ObjectCache,
    private readonly requests: RequestActivity,
    private readonly addresses: AddressRepair,
    private readonly roles: PolicyKeeper,
    private readonly context: ServiceContext,
    private readonly sharesObjects = false,
  ) {
    this.leases = new ObjectLeases(store, context.host.clock);
  }

  async start(): Promise<void> {
    const { bus, subjects, instance } = this.context;
    await this.startup.open(
      () => bus.serveMany(subjects.state(instance), ({ data }) => this.respond(statev1.Request.decode(data))),
      (subscription) => subscription.stop(),
    );
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  private async *respond({ operation }: statev1.Request): AsyncIterable<Uint8Array> {
    if (operation?.$case === 'read') return yield* this.pages();
    if (operation?.$case === 'blockWrites') await this.requests.blockWrites(operation.value.durationMs);
    if (operation?.$case === 'repairAddresses') await this.addresses.run(0);
    if (operation?.$case === 'reconcileRbac') await this.roles.start();
    const written = operation?.$case === 'write' ? await this.writeAll(operation.value.objects) : {};
    yield response({ ...written, activity: this.requests.activity });
  }

  private async *pages(): AsyncIterable<Uint8Array> {
    const revision = await this.store.currentRevision();
    for await (const items of registryPages(this.store, revision)) {
      yield response({ objects: [...items] });
    }
  }

  /** Resolves once the cache has the writes. */
  private async writeAll(objects: readonly statev1.StoredObject[]): Promise<Partial<statev1.Response>> {
    let conflicts = 0;
    const revisions = objects.map(() => 0);
    await forEachBounded([...objects.entries()], concurrentWritesMax, async ([at, object]) => {
      const { succeeded, revision } = await this.write(object);
      if (!succeeded) conflicts += 1;
      revisions[at] = revision;
    });
    await this.cache.waitUntilFresh();
    return { conflicts, revisions };
  }

  private async write({ key, value, modRevision }: statev1.StoredObject): Promise<WriteOutcome> {
    const cause = causeBeside(ownCause('restore'));
    if (value.length === 0) return this.store.delete(key, modRevision, cause);
    if (this.sharesObjects) noteWrite(key, decodeObject(value), value);
    const isEvent = key.startsWith(`${REGISTRY_PREFIX}core/events/`);
    return this.store.update(
      key,
      value,
      modRevision,
      isEvent ? await this.leases.leaseFor(eventTtlSeconds) : '0',
      cause,
    );
  }
}

function response(fields: Partial<statev1.Response>): Uint8Array {
  return encodeMessage(statev1.Response, { objects: [], conflicts: 0, activity: undefined, revisions: [], ...fields });
}
