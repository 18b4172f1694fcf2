import type { ApiObject } from '../resource/resource-type.ts';
import { parseExactJson } from '../schema/inexact-integers.ts';

const metadataOpening = Buffer.from('"metadata":{');
const leadingFields = { kind: undefined, apiVersion: undefined, metadata: undefined };
const closingBrace = 0x7d;
const encryptedOpening = Buffer.from('k8s:enc:');

/**
 * The stored form of an object: JSON with `kind`, `apiVersion` and `metadata` first, and without `resourceVersion`, which
 * is the revision of the key and so not known before the write.
 */
export function encodeObject(object: ApiObject): Uint8Array {
  return Buffer.from(JSON.stringify(storedForm(object)));
}

/** What `encodeObject` writes, as a shallow copy. */
export function storedForm(object: ApiObject): ApiObject {
  const stored = { ...leadingFields, ...object };
  stored.metadata = { ...object.metadata, resourceVersion: undefined as never };
  return stored;
}

/** Does a stored value begin as all encrypted ones do? Only an API server can read it then. */
export function isEncrypted(stored: Uint8Array): boolean {
  return stored[0] === encryptedOpening[0] && encryptedOpening.equals(stored.subarray(0, encryptedOpening.length));
}

/** Parses bytes that `encodeObject` or a client made. Throws `SyntaxError` for what is not JSON. */
export function decodeObject<T extends ApiObject = ApiObject>(bytes: Uint8Array): T {
  if (isEncrypted(bytes))
    throw new SyntaxError('the object is stored encrypted, but --encryption-provider-config has no rule for it here');
  return parseExactJson(textOf(bytes)) as T;
}

/**
 * The served form of a stored object: `"resourceVersion"` as the first field of `metadata`, all other bytes as they are. The first
 * `"metadata":{` is the object's own, since only `kind` and `apiVersion` stand before it.
 */
export function spliceResourceVersion(bytes: Uint8Array, revision: number | bigint | string): Uint8Array {
  const splice = resourceVersionSplice(bytes, revision);
  if (splice === undefined) return bytes;
  const served = Buffer.allocUnsafe(bytes.length + splice.field.length);
  writeSpliced(served, 0, bytes, splice);
  return served;
}

/** Is `served` what `spliceResourceVersion` makes of `stored`? */
export function isSplicedForm(served: Uint8Array, stored: Uint8Array, revision: number): boolean {
  const { at, field } = resourceVersionSplice(stored, revision) ?? { at: 0, field: '' };
  if (stored.length + field.length !== served.length) return false;
  const bytes = asBuffer(served);
  const rest = at + field.length;
  return (
    bytes.compare(stored, at, stored.length, rest) === 0 &&
    bytes.compare(stored, 0, at, 0, at) === 0 &&
    bytes.toString('latin1', at, rest) === field
  );
}

/** Where `metadata` begins in the stored or served form of an object; only `kind` and `apiVersion` stand before it. Negative where there is none. */
export function metadataStart(bytes: Uint8Array): number {
  return asBuffer(bytes).indexOf(metadataOpening);
}

/** ASCII that belongs into stored JSON, and before which byte. */
export interface JsonSplice {
  readonly at: number;
  readonly field: string;
}

/** What `spliceResourceVersion` adds; `undefined` where it leaves the bytes as they are. */
export function resourceVersionSplice(bytes: Uint8Array, revision: number | bigint | string): JsonSplice | undefined {
  const found = metadataStart(bytes);
  if (found < 0) return undefined;
  const at = found + metadataOpening.length;
  return { at, field: `"resourceVersion":"${revision}"${bytes[at] === closingBrace ? '' : ','}` };
}

/** Writes `bytes` with the splice into `target` from `start` on; the end of what was written. */
export function writeSpliced(target: Buffer, start: number, bytes: Uint8Array, { at, field }: JsonSplice): number {
  const source = asBuffer(bytes);
  source.copy(target, start, 0, at);
  target.write(field, start + at, 'latin1');
  source.copy(target, start + at + field.length, at);
  return start + source.length + field.length;
}

function textOf(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('utf8');
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
