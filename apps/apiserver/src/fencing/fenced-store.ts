import { ApiError } from '@orrery/api';
import { deposedCause } from '@orrery/client';
import type {
  BesideKey,
  Fence,
  KeyValueStore,
  LeaseId,
  PageRequest,
  WriteOutcome,
} from '../storage/key-value-store.ts';
import { FencedWriteError } from '../storage/storage-errors.ts';
import { withTerm } from './term-fence.ts';

/** A `KeyValueStore` that changes the term of a Lease in the Lease's own transaction, whoever writes it. A fenced write fails with 409. */
export class FencedStore implements KeyValueStore {
  readonly keysPerLease: KeyValueStore['keysPerLease'];

  constructor(private readonly store: KeyValueStore) {
    this.keysPerLease = store.keysPerLease;
  }

  currentRevision(): Promise<number> {
    return this.store.currentRevision();
  }

  get(key: string): ReturnType<KeyValueStore['get']> {
    return this.store.get(key);
  }

  page(request: PageRequest): ReturnType<KeyValueStore['page']> {
    return this.store.page(request);
  }

  create(key: string, value: Uint8Array, lease?: LeaseId, beside?: readonly BesideKey[], fence?: Fence) {
    return explained(this.store.create(key, value, lease, withTerm(key, value, beside, true), fence), fence);
  }

  update(
    key: string,
    value: Uint8Array,
    modRevision: number,
    lease?: LeaseId,
    beside?: readonly BesideKey[],
    fence?: Fence,
  ) {
    return explained(this.store.update(key, value, modRevision, lease, withTerm(key, value, beside), fence), fence);
  }

  delete(key: string, modRevision: number, beside?: readonly BesideKey[], fence?: Fence) {
    return explained(this.store.delete(key, modRevision, withTerm(key, undefined, beside), fence), fence);
  }

  grantLease(ttlSeconds: number): Promise<LeaseId> {
    return this.store.grantLease(ttlSeconds);
  }
}

/** An `ApiError`, so that the registry takes back what it has allocated for the write. */
function explained(write: Promise<WriteOutcome>, fence: Fence | undefined): Promise<WriteOutcome> {
  if (fence === undefined) return write;
  return write.catch((error: unknown) => {
    if (!(error instanceof FencedWriteError)) throw error;
    const message = 'the write was rejected, because its sender no longer holds its leader Lease';
    const details = { causes: [{ reason: deposedCause, message }] };
    const status = { status: 'Failure', reason: 'Conflict', code: 409, message, details } as const;
    throw new ApiError({ kind: 'Status', apiVersion: 'v1', metadata: {}, ...status });
  });
}
