import { headers, type MsgHdrs } from '@nats-io/nats-core';

/** Half of what JetStream allows for all headers of a message. */
const metadataBytesMax = 32 * 1024;

/**
 * Users' headers as the `metadata` of a request or an event, where neither NATS nor the bus takes them for its own. Each source is a `MsgHdrs` or a
 * plain object, and the first one with a name wins.
 */
export function packedHeaders(...sources: readonly unknown[]): string | undefined {
  const all = headers();
  for (const source of sources.map(Object))
    for (const [name, values] of Symbol.iterator in source ? source : Object.entries(source))
      if (!all.has(name)) for (const value of [values].flat()) all.append(name, String(value));
  const pairs = [...all].flatMap(([name, values]) => values.map((value): [string, string] => [name, value]));
  const packed = new URLSearchParams(pairs).toString();
  if (packed.length > metadataBytesMax)
    throw new RangeError(`headers of ${packed.length} bytes: the limit is ${metadataBytesMax}`);
  return packed || undefined;
}

/** As a `MsgHdrs` of nats.js. */
export function unpackedHeaders(metadata: string | undefined): object | undefined {
  if (!metadata) return undefined;
  const all: MsgHdrs = headers();
  for (const [name, value] of new URLSearchParams(metadata)) all.append(name, value);
  return all;
}
