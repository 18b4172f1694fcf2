import { isEncrypted } from '@orrery/api';
import { podRouteOf, routeKeyOf } from '@orrery/registry-log';
import type { Milliseconds, Timers } from '@orrery/runtime';
import type {
  BesideKey,
  Fence,
  KeyValueStore,
  LeaseId,
  Page,
  PageRequest,
  StoredValue,
  WriteOutcome,
} from '../storage/key-value-store.ts';
import { StorageUnavailableError } from '../storage/storage-errors.ts';
import { type ObjectVault, UntransformableObjectError } from './object-vault.ts';

/** Who reads pages asks again at once when one fails. */
const pauseMs: Milliseconds = 1_000;

/**
 * A `KeyValueStore` whose values are encrypted in the store behind it: what that store, its log, its snapshots and its followers see is ciphertext. Only the
 * route of an object stands beside it in plain text, so that the registry log brings its changes to those who follow that route.
 */
export class EncryptedStore implements KeyValueStore {
  readonly keysPerLease: KeyValueStore['keysPerLease'];

  constructor(
    private readonly store: KeyValueStore,
    private readonly vault: ObjectVault,
    private readonly timers: Timers,
  ) {
    this.keysPerLease = store.keysPerLease;
  }

  currentRevision(): Promise<number> {
    return this.store.currentRevision();
  }

  async get(key: string): Promise<{ revision: number; stored: StoredValue | undefined }> {
    const { revision, stored } = await this.store.get(key);
    return { revision, stored: stored && (await this.revealed(stored)) };
  }

  /**
   * An object that cannot be decrypted makes the store unavailable for now: a plugin may come back, and a missing key be added to the configuration.
   */
  async page(request: PageRequest): Promise<Page> {
    const page = await this.store.page(request);
    try {
      return { ...page, items: await Promise.all(page.items.map((item) => this.revealed(item))) };
    } catch (cause) {
      if (!(cause instanceof UntransformableObjectError)) throw cause;
      await this.timers.sleep(pauseMs);
      throw new StorageUnavailableError(cause.message, { cause });
    }
  }

  async create(
    key: string,
    value: Uint8Array,
    lease?: LeaseId,
    beside: readonly BesideKey[] = [],
    fence?: Fence,
  ): Promise<WriteOutcome> {
    const stored = await this.vault.conceal(key, value);
    const others = [...routeBeside(key, value, stored), ...beside];
    return this.outcome(await this.store.create(key, stored, lease, others, fence));
  }

  async update(
    key: string,
    value: Uint8Array,
    modRevision: number,
    lease?: LeaseId,
    beside: readonly BesideKey[] = [],
    fence?: Fence,
  ): Promise<WriteOutcome> {
    const stored = await this.vault.conceal(key, value);
    const others = [...routeBeside(key, value, stored), ...beside];
    return this.outcome(await this.store.update(key, stored, modRevision, lease, others, fence));
  }

  async delete(
    key: string,
    modRevision: number,
    beside: readonly BesideKey[] = [],
    fence?: Fence,
  ): Promise<WriteOutcome> {
    const routeKey = routeKeyOf(key);
    const route = routeKey === undefined ? [] : [{ key: routeKey, value: undefined }];
    return this.outcome(await this.store.delete(key, modRevision, [...route, ...beside], fence));
  }

  grantLease(ttlSeconds: number): Promise<LeaseId> {
    return this.store.grantLease(ttlSeconds);
  }

  private async outcome(outcome: WriteOutcome): Promise<WriteOutcome> {
    if (outcome.succeeded || outcome.current === undefined) return outcome;
    return { ...outcome, current: await this.revealed(outcome.current) };
  }

  private async revealed(stored: StoredValue): Promise<StoredValue> {
    const { data, stale } = await this.vault.reveal(stored.key, stored.value);
    return { ...stored, value: data, stale };
  }
}

/** What only API servers can read does not tell its route itself. */
function routeBeside(key: string, value: Uint8Array, stored: Uint8Array): BesideKey[] {
  const routeKey = routeKeyOf(key);
  if (routeKey === undefined || !isEncrypted(stored)) return [];
  return [{ key: routeKey, value: Buffer.from(podRouteOf(value)) }];
}
