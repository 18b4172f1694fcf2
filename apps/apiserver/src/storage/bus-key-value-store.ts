import { storagev1 } from '@orrery/proto';
import { runTask, type Task, taskPromise } from '@orrery/runtime';
import type { StorageMetrics } from '../metrics/storage-metrics.ts';
import { type Create, CreateBatches } from './create-batches.ts';
import { endOfPrefix } from './key-range.ts';
import type {
  BesideKey,
  KeyValueStore,
  LeaseId,
  Page,
  PageRequest,
  StoredValue,
  WriteOutcome,
} from './key-value-store.ts';
import type { StorageConnection } from './storage-connection.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();
/** Never written: reading it costs storage nothing but the read index. */
const revisionProbeKey = encoder.encode('/registry-revision');
/** Made once: `fromPartial` allocates an empty buffer for each field of bytes. */
const noCompare = storagev1.Compare.create();
const noRange = storagev1.RangeRequest.create();
const noDeletion = storagev1.DeleteRange.create();
const noPut = storagev1.Put.create();

type Operation = NonNullable<storagev1.Operation['operation']>;

/** An operation on a key that must be at `modRevision`. */
interface ConditionalWrite {
  readonly key: Uint8Array;
  readonly modRevision: number;
  readonly operation: Operation;
  readonly beside: readonly BesideKey[];
}

/** `KeyValueStore` on our own storage service, over the bus. */
export class BusKeyValueStore implements KeyValueStore {
  readonly keysPerLease = 'many';
  private readonly batches = new CreateBatches((creates) => taskPromise(this.transact(creates.map(creationOf))));

  constructor(
    private readonly connection: StorageConnection,
    private readonly metrics: StorageMetrics,
  ) {}

  async currentRevision(): Promise<number> {
    const { value } = await runTask(
      this.range('getCurrentResourceVersion', '', {
        key: revisionProbeKey,
        keysOnly: true,
        limit: 1,
      }),
    );
    return value.revision;
  }

  async get(key: string): Promise<{ revision: number; stored: StoredValue | undefined }> {
    const { value } = await runTask(this.range('get', key, { key: encoder.encode(key) }));
    return { revision: value.revision, stored: storedValue(value.kvs[0]) };
  }

  async page(request: PageRequest): Promise<Page> {
    const { value } = await runTask(
      this.range('list', request.prefix, {
        key: encoder.encode(request.from ?? request.prefix),
        rangeEnd: endOfPrefix(encoder.encode(request.prefix)),
        limit: request.limit,
        revision: request.revision ?? 0,
      }),
    );
    const items = value.kvs.map((kv) => storedValue(kv)).filter((item) => item !== undefined);
    return { revision: value.revision, items, more: value.more, count: value.count };
  }

  create(
    key: string,
    value: Uint8Array,
    lease: LeaseId = '0',
    beside: readonly BesideKey[] = [],
  ): Promise<WriteOutcome> {
    return taskPromise(this.metrics.timed('create', key, () => this.batches.create({ key, value, lease, beside })));
  }

  update(
    key: string,
    value: Uint8Array,
    modRevision: number,
    lease: LeaseId = '0',
    beside?: readonly BesideKey[],
  ): Promise<WriteOutcome> {
    return taskPromise(this.write('update', key, modRevision, (keyBytes) => putOf(keyBytes, value, lease), beside));
  }

  delete(key: string, modRevision: number, beside?: readonly BesideKey[]): Promise<WriteOutcome> {
    return taskPromise(this.write('delete', key, modRevision, deleteOf, beside));
  }

  async grantLease(ttlSeconds: number): Promise<LeaseId> {
    const { value } = await this.connection.call({ $case: 'leaseGrant', value: { id: '0', ttlSeconds } }, 'leaseGrant');
    return value.id;
  }

  private range(operation: string, key: string, request: Partial<storagev1.RangeRequest>) {
    this.batches.flush();
    const value = { ...noRange, ...request };
    return this.metrics.timed(operation, key, () => this.connection.calling({ $case: 'range', value }, 'range'));
  }

  private write(
    name: string,
    key: string,
    modRevision: number,
    operationOn: (keyBytes: Uint8Array) => Operation,
    beside: readonly BesideKey[] = [],
  ): Task<WriteOutcome> {
    this.batches.flush();
    const keyBytes = Buffer.from(key);
    const write = { key: keyBytes, modRevision, operation: operationOn(keyBytes), beside };
    return this.metrics.timed(name, key, () => this.transact([write]));
  }

  /** All writes or none. A single one that fails has the key's current value. */
  private *transact(writes: readonly ConditionalWrite[]): Task<WriteOutcome> {
    const transaction: storagev1.TxnRequest = { compare: writes.map(conditionOf), success: [], failure: [] };
    let traceParent: string | undefined;
    for (const { operation, beside } of writes) {
      transaction.success.push({ operation }, ...beside.map(besideOf));
      traceParent ??= beside.find((one) => one.traceParent !== undefined)?.traceParent;
    }
    const single = writes.length === 1 ? writes[0] : undefined;
    if (single) transaction.failure.push({ operation: { $case: 'range', value: { ...noRange, key: single.key } } });
    const { value } = yield* this.connection.calling({ $case: 'txn', value: transaction }, 'txn', traceParent);
    if (value.succeeded) return { succeeded: true, revision: value.revision };
    const found = value.results[0]?.result;
    const current = found?.$case === 'range' ? storedValue(found.value.kvs[0]) : undefined;
    return { succeeded: false, revision: value.revision, current };
  }
}

function creationOf({ key: text, value, lease, beside }: Create): ConditionalWrite {
  const key = Buffer.from(text);
  return { key, modRevision: 0, operation: putOf(key, value, lease), beside };
}

function conditionOf({ key, modRevision }: ConditionalWrite): storagev1.Compare {
  return {
    ...noCompare,
    key,
    target: storagev1.Compare_Target.TARGET_MOD_REVISION,
    result: storagev1.Compare_Result.RESULT_EQUAL,
    number: modRevision,
  };
}

function besideOf({ key, value }: BesideKey): storagev1.Operation {
  return { operation: value === undefined ? deleteOf(Buffer.from(key)) : putOf(Buffer.from(key), value, '0') };
}

function deleteOf(key: Uint8Array): Operation {
  return { $case: 'deleteRange', value: { ...noDeletion, key } };
}

function putOf(key: Uint8Array, value: Uint8Array, lease: LeaseId): Operation {
  return { $case: 'put', value: { ...noPut, key, value, lease } };
}

function storedValue(kv: storagev1.KeyValue | undefined): StoredValue | undefined {
  if (kv === undefined) return undefined;
  return { key: decoder.decode(kv.key), value: kv.value, modRevision: kv.modRevision };
}
