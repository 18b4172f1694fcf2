import { BinaryWriter } from '@bufbuild/protobuf/wire';

/** What ts-proto makes of a message. */
export interface MessageType<T> {
  encode(message: T, writer?: BinaryWriter): BinaryWriter;
}

/** A writer that has grown further is not kept. */
const keptBytesMax = 1024 * 1024;

/** V8 keeps the bytes of so short an array among its objects, and moves them out when a reader asks for the array's buffer: that takes longer than reading. */
const inlineBytesMax = 64;

let idle: BinaryWriter | undefined;

/** The bytes of a message. A writer grows from 128 bytes by doubling, so one that has grown already saves a copy a step. */
export function encodeMessage<T>(type: MessageType<T>, message: T): Uint8Array {
  // A getter of the message may encode another one on the way.
  const writer = idle ?? new BinaryWriter();
  idle = undefined;
  const bytes = type.encode(message, writer).finish();
  if (bytes.length <= keptBytesMax) idle = writer;
  return bytes.length <= inlineBytesMax ? Buffer.from(bytes) : bytes;
}
