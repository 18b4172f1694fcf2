import { encodeMessage, type MessageType } from './encode-message.ts';

/*
 * The in-memory bus and the Raft log hand over the sender's own buffer, so a receiver in this process finds the message on it. Bytes that have crossed
 * NATS or a disk are another buffer, and are decoded. A property, because a WeakMap would keep each message alive until a full garbage collection.
 */
const source = Symbol('message');

type Carrier = Uint8Array & { [source]?: unknown };

/** As `encodeMessage`. Neither the sender nor a receiver may change `message` afterwards. */
export function encodeShared<T>(type: MessageType<T>, message: T): Uint8Array {
  return shareMessage(encodeMessage(type, message), message);
}

/** Lets `bytes` carry the message that they decode to; `undefined` frees it. */
export function shareMessage<T>(bytes: Carrier, message: T | undefined): Uint8Array {
  bytes[source] = message;
  return bytes;
}

export function sharedMessage<T>(bytes: Carrier): T | undefined {
  return bytes[source] as T | undefined;
}

export function decodeShared<T>(type: { decode(bytes: Uint8Array): T }, bytes: Uint8Array): T {
  return sharedMessage<T>(bytes) ?? type.decode(bytes);
}
