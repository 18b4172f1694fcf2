import type * as cri from '@orrery/proto/cri';
import { BoundedMap } from '@orrery/runtime';

/** Addresses and ports of Services are shorter. */
const sharedLengthMax = 64;
/** By name. Each container of a namespace gets the same seven variables for each Service, and a runtime in this process keeps them. */
const recent = new BoundedMap<string, { readonly text: string; readonly entry: cri.KeyValue }>(1024);
/** Not `Buffer.from`: each container would hold a slab of Node's buffer pool. */
const encoder = new TextEncoder();

/** An environment variable as CRI takes it. The result may be shared: do not change it. */
export function environmentEntry(key: string, text: string): cri.KeyValue {
  const known = recent.get(key);
  if (known?.text === text) return known.entry;
  const entry = { key, value: encoder.encode(text) };
  if (text.length <= sharedLengthMax) recent.set(key, { text, entry });
  return entry;
}
