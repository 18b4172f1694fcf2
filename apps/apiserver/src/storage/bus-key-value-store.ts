import { storagev1 } from '@orrery/proto';
import { runTask, type Task, taskPromise } from '@orrery/runtime';
import type { StorageMetrics } from '../metrics/storage-metrics.ts';
import { checkFence } from './check-fence.ts';
import { type Create, CreateBatches } from './create-batches.ts';
import { endOfPrefix } from './key-range.ts';
import type {
  BesideKey,
  Fence,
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
  readonly fence: Fence | undefined;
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
    fence?: Fence,
  ): Promise<WriteOutcome> {
    const create = { key, value, lease, beside, fence };
    return taskPromise(this.metrics.timed('create', key, () => this.batches.create(create)));
  }

  update(
    key: string,
    value: Uint8Array,
    modRevision: number,
    lease: LeaseId = '0',
    beside?: readonly BesideKey[],
    fence?: Fence,
  ): Promise<WriteOutcome> {
    const put = (keyBytes: Uint8Array) => putOf(keyBytes, value, lease);
    return taskPromise(this.write('update', key, modRevision, put, beside, fence));
  }

  delete(key: string, modRevision: number, beside?: readonly BesideKey[], fence?: Fence): Promise<WriteOutcome> {
    return taskPromise(this.write('delete', key, modRevision, deleteOf, beside, fence));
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
    fence?: Fence,
  ): Task<WriteOutcome> {
    this.batches.flush();
    const keyBytes = Buffer.from(key);
    const write = { key: keyBytes, modRevision, operation: operationOn(keyBytes), beside, fence };
    return this.metrics.timed(name, key, () => this.transact([write]));
  }

  /** All writes or none. A single one that fails has the key's current value. */
  private *transact(writes: readonly ConditionalWrite[]): Task<WriteOutcome> {
    const transaction: storagev1.TxnRequest = { compare: writes.map(conditionOf), success: [], failure: [] };
    let traceParent: string | undefined;
    for (const { operation, beside, fence } of writes) {
      if (fence) transaction.compare.push(fenceCondition(fence));
      transaction.success.push({ operation }, ...beside.map(besideOf));
      traceParent ??= beside.find((one) => one.traceParent !== undefined)?.traceParent;
    }
    const single = writes.length === 1 ? writes[0] : undefined;
    if (single) transaction.failure.push(readOf(single.key));
    if (single?.fence) transaction.failure.push(readOf(Buffer.from(single.fence.key)));
    const { value } = yield* this.connection.calling({ $case: 'txn', value: transaction }, 'txn', traceParent);
    if (value.succeeded) return { succeeded: true, revision: value.revision };
    const [current, term] = value.results.map(({ result }) =>
      result?.$case === 'range' ? result.value.kvs[0] : undefined,
    );
    checkFence(single?.fence, term?.value);
    return { succeeded: false, revision: value.revision, current: storedValue(current) };
  }
}

function creationOf({ key: text, value, lease, beside, fence }: Create): ConditionalWrite {
  const key = Buffer.from(text);
  return { key, modRevision: 0, operation: putOf(key, value, lease), beside, fence };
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

function fenceCondition({ key, value }: Fence): storagev1.Compare {
  return {
    ...noCompare,
    key: Buffer.from(key),
    target: storagev1.Compare_Target.TARGET_VALUE,
    result: storagev1.Compare_Result.RESULT_EQUAL,
    value,
  };
}

function readOf(key: Uint8Array): storagev1.Operation {
  return { operation: { $case: 'range', value: { ...noRange, key } } };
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
