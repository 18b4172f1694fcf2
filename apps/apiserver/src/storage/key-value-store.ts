/** A key with its value at one revision. */
export interface StoredValue {
  readonly key: string;
  readonly value: Uint8Array;
  readonly modRevision: number;
  /** It would be stored otherwise now, as with another key: the next write has to happen, also where it changes nothing. */
  readonly stale?: boolean;
}

/** What a conditional write came to. `current` is what stands there instead, `undefined` where nothing does. */
export type WriteOutcome =
  | { readonly succeeded: true; readonly revision: number }
  | { readonly succeeded: false; readonly revision: number; readonly current: StoredValue | undefined };

export interface PageRequest {
  /** All keys that begin with it. */
  readonly prefix: string;
  /** First key wanted; default: the prefix itself. */
  readonly from?: string;
  readonly limit: number;
  /** State at this revision; default: the newest. */
  readonly revision?: number;
}

export interface Page {
  /** The revision that the page shows. */
  readonly revision: number;
  readonly items: readonly StoredValue[];
  readonly more: boolean;
  /** Keys from `from` to the end of the prefix. */
  readonly count: number;
}

/** A 63-bit number in decimal; `'0'`: the value stays until deleted. */
export type LeaseId = string;

/** Another key, which is no object: it changes with the one that is written, at the same revision and whatever stands there. */
export interface BesideKey {
  readonly key: string;
  /** `undefined`: the key is deleted. */
  readonly value: Uint8Array | undefined;
  /** Of a traced write's cause: the parent of the spans that storage records for the transaction. */
  readonly traceParent?: string;
}

/** A further condition of a write, in its transaction: this key, which is no object, has this value. Otherwise the write throws `FencedWriteError`. */
export interface Fence {
  readonly key: string;
  readonly value: Uint8Array;
}

/**
 * Where the API server keeps objects. Every operation is linearizable; writes are atomic, touch one object and get one revision. Throws the
 * classes of `storage-errors.ts`.
 */
export interface KeyValueStore {
  /** `one`: a lease that ends would delete several keys at one revision, so that each key needs a lease of its own. */
  readonly keysPerLease: 'one' | 'many';
  /** A revision at least as new as every write acknowledged before the call. */
  currentRevision(): Promise<number>;
  get(key: string): Promise<{ readonly revision: number; readonly stored: StoredValue | undefined }>;
  page(request: PageRequest): Promise<Page>;
  /** Writes unless the key exists. */
  create(
    key: string,
    value: Uint8Array,
    lease?: LeaseId,
    beside?: readonly BesideKey[],
    fence?: Fence,
  ): Promise<WriteOutcome>;
  /** Writes if the key was last changed at `modRevision`. */
  update(
    key: string,
    value: Uint8Array,
    modRevision: number,
    lease?: LeaseId,
    beside?: readonly BesideKey[],
    fence?: Fence,
  ): Promise<WriteOutcome>;
  /** Deletes if the key was last changed at `modRevision`. */
  delete(key: string, modRevision: number, beside?: readonly BesideKey[], fence?: Fence): Promise<WriteOutcome>;
  /** A lease after whose end its keys are deleted. */
  grantLease(ttlSeconds: number): Promise<LeaseId>;
}
