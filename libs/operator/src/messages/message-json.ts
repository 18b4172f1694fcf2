import type { DeclaredMessage } from '@orrery/bus';
import { eventsOf, type Messages, type MessageType, requestsOf } from './define-messages.ts';

type Json = Readonly<Record<string, unknown>>;

/** What probes may send to a service. A response keeps the fields that have their default, which protobuf's JSON leaves out. */
export function declaredMessagesOf(consumes?: readonly Messages[], answers?: readonly Messages[]): DeclaredMessage[] {
  return [
    ...[...eventsOf(consumes)].map(
      ([pattern, type]): DeclaredMessage => ({ kind: 'event', pattern, encode: (json) => encodeJson(type, json) }),
    ),
    ...[...requestsOf(answers)].map(
      ([pattern, [request, response]]): DeclaredMessage => ({
        kind: 'request',
        pattern,
        encode: (json) => encodeJson(request, json),
        decode: (data) => plainJson(response.decode(data)),
      }),
    ),
  ];
}

export function plainJson(message: unknown): Record<string, unknown> {
  return JSON.parse(JSON.stringify(message, (_, value) => (typeof value === 'bigint' ? String(value) : value)));
}

/** ts-proto drops a field that it does not know, and a probe with a misspelled one would test something else. */
function encodeJson(type: MessageType, json: Json): Uint8Array {
  const messageOf = (fields: Json) => type.fromJSON?.(fields) ?? fields;
  const bytes = Buffer.from(type.encode(messageOf(json)).finish());
  const known = Object(type.decode(bytes));
  for (const [name, value] of Object.entries(json)) {
    if (!value || name in known) continue;
    if (bytes.equals(type.encode(messageOf({ ...json, [name]: undefined })).finish()))
      throw new Error(`it has no field "${name}"; there are ${Object.keys(known).join(', ')}`);
  }
  return bytes;
}
