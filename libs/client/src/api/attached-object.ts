/** The in-memory bus hands over the sender's own buffer. A message that crossed NATS is another buffer, and has nothing attached. */
const attached = new WeakMap<Uint8Array, object>();

/** Lets a receiver in this process take the frozen `object` instead of parsing it from `message`. */
export function attachObject(message: Uint8Array, object: object): void {
  attached.set(message, object);
}

export function attachedObject(message: Uint8Array): object | undefined {
  return attached.get(message);
}
