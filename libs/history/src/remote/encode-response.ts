import { encodeMessage, historyv1, registryv1 } from '@orrery/proto';

/** The numbers of `QueryResponse.events` and `Event.object`. */
const eventsField = 5;
const objectField = 11;
const lengthDelimited = 2;
const nothing = new Uint8Array(0);

/**
 * Copies each object once, into a buffer of the final size. The generated encoder doubles its buffer and then copies it, which allocates over three times
 * a cluster's objects, and V8 collects the whole heap for each 64 MB of buffers.
 */
export function encodeResponse(response: historyv1.QueryResponse): Uint8Array {
  const parts = [encodeMessage(historyv1.QueryResponse, { ...response, events: [] })];
  for (const event of response.events) {
    const otherFields = encodeMessage(registryv1.Event, { ...event, object: nothing });
    const objectHeader = fieldHeader(objectField, event.object.length);
    const eventHeader = fieldHeader(eventsField, otherFields.length + objectHeader.length + event.object.length);
    parts.push(eventHeader, otherFields, objectHeader, event.object);
  }
  return Buffer.concat(parts);
}

/** The tag of a field whose number is below 16, and its length as a varint. */
function fieldHeader(field: number, length: number): Uint8Array {
  const bytes = [(field << 3) | lengthDelimited];
  let rest = length;
  for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  bytes.push(rest);
  return new Uint8Array(bytes);
}
