import type { ApiObject } from '@orrery/api/objects';
import { type DecodedEvent, payloads } from '@orrery/cluster/events';
import { isSecret, maskedValue, maskSecrets } from '@orrery/history';

/**
 * An entry of the registry log without the values of a Secret. Any other message loses its payloads, as in the text: a patch, a part of a response or a Raft
 * entry does not say what it contains.
 */
export function maskEvent(event: DecodedEvent): DecodedEvent {
  const { type, message } = event;
  if (type !== 'orrery.registry.v1.Event') return { ...event, message: Object(withoutPayloads(message)) };
  const ref = { group: String(message.group ?? ''), resource: String(message.resource) };
  if (!isSecret(ref)) return event;
  const masked = (object: unknown) =>
    Object(object).metadata ? maskSecrets(ref, object as ApiObject) : object && maskedValue;
  return { ...event, message: { ...message, object: masked(message.object), previous: masked(message.previous) } };
}

function withoutPayloads(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutPayloads);
  if (typeof value !== 'object' || value === null) return value;
  // Bytes, or a whole object, under another name.
  if ('base64' in value || 'apiVersion' in value) return maskedValue;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, payloads.has(name) ? maskedValue : withoutPayloads(field)]),
  );
}
