import { batchedCauseKey, causeKey, REGISTRY_PREFIX } from '@orrery/registry-log';
import type { BesideKey, Fence, LeaseId, WriteOutcome } from './key-value-store.ts';
import { LeaseNotFoundError, ValueTooLargeError } from './storage-errors.ts';

export interface Create {
  readonly key: string;
  readonly value: Uint8Array;
  readonly lease: LeaseId;
  readonly beside: readonly BesideKey[];
  readonly fence: Fence | undefined;
}

/** One transaction, which fails if any of the keys exists or a fence has moved. Its revision is that of the last key. */
type CreateAll = (creates: readonly Create[]) => Promise<WriteOutcome>;

interface Waiting {
  readonly create: Create;
  readonly outcome: PromiseWithResolvers<WriteOutcome>;
}

/** With their causes, half of the operations that storage takes in a transaction. */
const createsMax = 32;
/** So a batch has at most 512 KiB of objects. */
const valueBytesMax = 16 * 1024;

/**
 * Sends the creates that are made at once, such as the default roles or a batch of Events, in one transaction. Our storage gives each object of a
 * transaction its own revision, so only the cost differs. etcd does not.
 */
export class CreateBatches {
  private waiting: Waiting[] = [];

  constructor(private readonly createAll: CreateAll) {}

  create(create: Create): Promise<WriteOutcome> {
    const mayJoin = isBatchable(create);
    if (!mayJoin || this.waiting.length === createsMax || this.waiting.some((one) => one.create.key === create.key))
      this.flush();
    if (!mayJoin) return this.createAll([create]);
    const outcome = Promise.withResolvers<WriteOutcome>();
    if (this.waiting.push({ create, outcome }) === 1) void Promise.resolve().then(() => this.flush());
    return outcome.promise;
  }

  /** Sends what waits. Call it before any other request, which would otherwise overtake those creates. */
  flush(): void {
    const batch = this.waiting;
    if (batch.length === 0) return;
    this.waiting = [];
    if (batch.length === 1) this.sendEach(batch);
    else void this.sendTogether(batch);
  }

  private async sendTogether(batch: readonly Waiting[]): Promise<void> {
    try {
      const { succeeded, revision } = await this.createAll(batch.map(withOwnCauseKey));
      if (!succeeded) return this.sendEach(batch);
      const first = revision - batch.length + 1;
      for (const [at, { outcome }] of batch.entries()) outcome.resolve({ succeeded, revision: first + at });
    } catch (error) {
      // Only these are sure to have written nothing, and may not concern all.
      if (error instanceof LeaseNotFoundError || error instanceof ValueTooLargeError) return this.sendEach(batch);
      for (const { outcome } of batch) outcome.reject(error);
    }
  }

  private sendEach(batch: readonly Waiting[]): void {
    for (const { create, outcome } of batch) this.createAll([create]).then(outcome.resolve, outcome.reject);
  }
}

/** Traced ones too: a seed gives the same history with and without tracing. */
function isBatchable({ key, value, beside }: Create): boolean {
  return (
    key.startsWith(REGISTRY_PREFIX) && value.length <= valueBytesMax && beside.every((one) => one.key === causeKey)
  );
}

function withOwnCauseKey({ create }: Waiting, index: number): Create {
  return { ...create, beside: create.beside.map((cause) => ({ ...cause, key: batchedCauseKey(index) })) };
}
