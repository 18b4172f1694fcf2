import { type ApiObject, decodeObject, freezeJson, spliceResourceVersion, writtenObject } from '@orrery/api';
import type { StoredValue } from '../storage/key-value-store.ts';

/**
 * One version of an object. Usually that is its bytes as served, and the parsed form once somebody needs it, for as long as there is room: it is twice as
 * large. A version that this process shares by reference is the other way round: the object costs little beside its neighbours, and the bytes are made on demand.
 */
export class CachedObject {
  /** The length of `bytes`. */
  readonly size: number;
  private json: Uint8Array | undefined;
  private parsed: WeakRef<ApiObject> | undefined;

  constructor(
    readonly key: string,
    readonly revision: number,
    bytes: Uint8Array,
    /** As `StoredValue` has it; only where the object was read for a change. */
    readonly stale = false,
    /** The frozen object that the services of this process share. It prints as `bytes`. */
    readonly shared?: ApiObject,
  ) {
    this.json = bytes;
    this.size = bytes.length;
  }

  /** For a version that this process may just have written: it then needs no parsing. */
  static written(key: string, revision: number, bytes: Uint8Array): CachedObject {
    return new CachedObject(key, revision, bytes, false, writtenObject(key, bytes, revision));
  }

  /** The object as it was read from storage. */
  static stored({ key, value, modRevision, stale }: StoredValue): CachedObject {
    return new CachedObject(key, modRevision, spliceResourceVersion(value, modRevision), stale);
  }

  /** The JSON with `metadata.resourceVersion`, in the stored version of the resource. */
  get bytes(): Uint8Array {
    // Not from Node's buffer pool, of which it would hold a whole slab.
    this.json ??= encoder.encode(JSON.stringify(this.shared));
    return this.json;
  }

  /** Frozen. */
  get object(): ApiObject {
    const known = this.shared ?? this.parsed?.deref();
    if (known !== undefined) return known;
    const object = freezeJson(decodeObject(this.bytes));
    this.parsed = new WeakRef(object);
    return object;
  }

  /** Not to be changed. Unlike `object` it keeps nothing: the target of a `WeakRef` lives until the current task ends. */
  get transient(): ApiObject {
    return this.shared ?? this.parsed?.deref() ?? decodeObject(this.bytes);
  }

  /** Prepares it for being kept: frees the bytes if they can be made again, or else the message that they came in. */
  trim(): void {
    const { json } = this;
    if (this.shared !== undefined) this.json = undefined;
    else if (json !== undefined && json.buffer.byteLength > json.length * restMax) this.json = new Uint8Array(json);
  }
}

/** The buffer around an object may be this many times its size; a larger one is let go. */
const restMax = 1.25;
const encoder = new TextEncoder();
