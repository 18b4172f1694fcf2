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
import { ChangedKeys } from './changed-keys.ts';
import type { RequestActivity } from './request-activity.ts';

const concurrentWritesMax = 64;
/** To read one object by its key costs as much as so many in a page. */
const pagedPerGet = 5;
const getsPerPage = 64;

/** Gives the launcher the stored objects below admission and above encryption, for snapshots: `orrery.state.v1`. */
export class StateServer {
  private readonly startup = new Startup();
  private readonly leases: ObjectLeases;
  private readonly changed: ChangedKeys;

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
    this.changed = new ChangedKeys(cache);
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
    if (operation?.$case === 'read') return yield* this.read(operation.value);
    if (operation?.$case === 'blockWrites') await this.requests.blockWrites(operation.value.durationMs);
    if (operation?.$case === 'repairAddresses') await this.addresses.run(0);
    if (operation?.$case === 'reconcileRbac') await this.roles.start();
    const written = operation?.$case === 'write' ? await this.writeAll(operation.value.objects) : {};
    yield response({ ...written, activity: this.requests.activity });
  }

  private async *read({ since, keys }: statev1.Read): AsyncIterable<Uint8Array> {
    const changed = since > 0 && (await this.cache.waitUntilFresh()) ? this.changed.since(since) : undefined;
    const wanted = changed && [...new Set([...keys, ...changed])];
    const isLittle = wanted !== undefined && wanted.length * pagedPerGet <= this.changed.objectCount;
    yield* isLittle ? this.objectsAt(wanted) : this.pages();
  }

  private async *objectsAt(keys: readonly string[]): AsyncIterable<Uint8Array> {
    const { revision } = this.cache;
    this.changed.noteRead(revision);
    yield response({ revision, isPartial: true });
    for (let from = 0; from < keys.length; from += getsPerPage) {
      const gets = keys
        .slice(from, from + getsPerPage)
        .map(async (key) => (await this.store.get(key)).stored ?? { key, value: new Uint8Array(), modRevision: 0 });
      yield response({ objects: await Promise.all(gets) });
    }
  }

  private async *pages(): AsyncIterable<Uint8Array> {
    const revision = await this.store.currentRevision();
    this.changed.noteRead(revision);
    for await (const items of registryPages(this.store, revision)) {
      yield response({ objects: [...items], revision });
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
  return encodeMessage(statev1.Response, { ...statev1.Response.create(), ...fields });
}
