import { hash } from 'node:crypto';
import { isEncrypted } from '@orrery/api/objects';
import { statev1 } from '@orrery/proto';
import { errorMessage } from '@orrery/runtime';

/** All objects of a cluster at one revision, its time, and its nodes. In memory, the objects are always decrypted. */
export type Snapshot = statev1.Snapshot;

/** A cluster's encryption at rest, which also applies to its snapshots. */
export interface SnapshotVault {
  /** The objects as storage would keep them. */
  conceal(objects: Snapshot['objects']): Promise<Snapshot['objects']>;
  /** Objects that are not encrypted stay as they are. */
  reveal(objects: Snapshot['objects']): Promise<Snapshot['objects']>;
}

/** The bytes are no snapshot that this version can read, or the keys for it are missing. */
export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
}

/** A release that reads only the first would store the ciphertext as objects. */
const formats = { plain: 1, encrypted: 2 };
const header = /^orrery-snapshot (\d{1,9}) (.*)\n/;
const headerBytesMax = 256;

/** A line with the format and the SHA-256 of the rest, then an `orrery.state.v1.Snapshot`. */
export function encodeSnapshot({ objects, ...rest }: Snapshot): Uint8Array {
  const saved = objects.map(({ key, value }) => ({ key, value, modRevision: 0 }));
  const content = statev1.Snapshot.encode({ ...rest, objects: saved }).finish();
  const format = hasCiphertext(objects) ? formats.encrypted : formats.plain;
  return Buffer.concat([Buffer.from(`orrery-snapshot ${format} ${hash('sha256', content)}\n`), content]);
}

/** `encodeSnapshot`, with the objects encrypted that `vault` encrypts. Throws `SnapshotError`. */
export async function sealSnapshot(snapshot: Snapshot, vault: SnapshotVault | undefined): Promise<Uint8Array> {
  const objects = await vault?.conceal(snapshot.objects).catch((cause: unknown) => {
    throw new SnapshotError(`the snapshot cannot be encrypted: ${errorMessage(cause)}`, { cause });
  });
  return encodeSnapshot({ ...snapshot, objects: objects ?? snapshot.objects });
}

/** Of a snapshot without encrypted objects. `name` is for messages. Throws `SnapshotError`. */
export function decodeSnapshot(bytes: Uint8Array, name: string): Snapshot {
  const snapshot = decodeStored(bytes, name);
  if (!hasCiphertext(snapshot.objects)) return snapshot;
  throw new SnapshotError(
    `${name} is encrypted; only a cluster with its original's --encryption-provider-config can load it`,
  );
}

/** `decodeSnapshot`, also of what `sealSnapshot` has encrypted. Throws `SnapshotError`. */
export async function openSnapshot(
  bytes: Uint8Array,
  name: string,
  vault: SnapshotVault | undefined,
): Promise<Snapshot> {
  if (vault === undefined) return decodeSnapshot(bytes, name);
  const snapshot = decodeStored(bytes, name);
  if (!hasCiphertext(snapshot.objects)) return snapshot;
  const problem = `${name} cannot be decrypted; --encryption-provider-config needs the keys with which it was saved`;
  const objects = await vault.reveal(snapshot.objects).catch((cause: unknown) => {
    throw new SnapshotError(`${problem}: ${errorMessage(cause)}`, { cause });
  });
  // A resource without a rule is passed through.
  if (hasCiphertext(objects)) throw new SnapshotError(problem);
  return { ...snapshot, objects };
}

/** Whether a snapshot's bytes need keys. */
export function isSealed(bytes: Uint8Array): boolean {
  return Number(headerOf(bytes)[1]) === formats.encrypted;
}

function decodeStored(bytes: Uint8Array, name: string): Snapshot {
  const [line, version, digest] = headerOf(bytes);
  if (line === undefined) throw new SnapshotError(`${name} is not a snapshot of an Orrery cluster`);
  if (Number(version) > formats.encrypted) {
    throw new SnapshotError(
      `${name} has format ${version} of a newer Orrery; this version reads formats up to ${formats.encrypted}`,
    );
  }
  const content = bytes.subarray(line.length);
  if (Number(version) < formats.plain || hash('sha256', content) !== digest)
    throw new SnapshotError(`${name} is damaged: its checksum does not match`);
  return statev1.Snapshot.decode(content);
}

function headerOf(bytes: Uint8Array): readonly (string | undefined)[] {
  return header.exec(Buffer.from(bytes.subarray(0, headerBytesMax)).toString('latin1')) ?? [];
}

function hasCiphertext(objects: Snapshot['objects']): boolean {
  return objects.some(({ value }) => isEncrypted(value));
}
