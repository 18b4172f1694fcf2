import { createHash } from 'node:crypto';
import { statev1 } from '@orrery/proto';

/** All objects of a cluster at one revision, its time, and its nodes. */
export type Snapshot = statev1.Snapshot;

/** The bytes are no snapshot that this version can read. */
export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
}

const format = 1;
const header = /^orrery-snapshot (\d{1,9}) (.*)\n/;
const headerBytesMax = 256;

/** A line with the format and the SHA-256 of the rest, then an `orrery.state.v1.Snapshot`. */
export function encodeSnapshot({ objects, ...rest }: Snapshot): Uint8Array {
  const saved = objects.map(({ key, value }) => ({ key, value, modRevision: 0 }));
  const content = statev1.Snapshot.encode({ ...rest, objects: saved }).finish();
  return Buffer.concat([Buffer.from(`orrery-snapshot ${format} ${digestOf(content)}\n`), content]);
}

/** `name` is for messages. Throws `SnapshotError`. */
export function decodeSnapshot(bytes: Uint8Array, name: string): Snapshot {
  const [line, version, digest] = header.exec(Buffer.from(bytes.subarray(0, headerBytesMax)).toString('latin1')) ?? [];
  if (line === undefined) throw new SnapshotError(`${name} is not a snapshot of an Orrery cluster`);
  if (Number(version) > format) {
    throw new SnapshotError(`${name} has format ${version} of a newer Orrery; this version reads format ${format}`);
  }
  const content = bytes.subarray(line.length);
  if (Number(version) !== format || digestOf(content) !== digest)
    throw new SnapshotError(`${name} is damaged: its checksum does not match`);
  return statev1.Snapshot.decode(content);
}

function digestOf(content: Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}
