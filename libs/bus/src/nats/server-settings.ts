import type { ServerInfo } from '@nats-io/nats-core';
import { PAYLOAD_BYTES_MAX } from '../payload-limit.ts';

export const jetStreamAdvice = 'JetStream is off; add to the configuration: jetstream { store_dir: "/var/lib/nats" }';

/** `undefined` where the limit is high enough. */
export function payloadAdvice(maxPayload: number): string | undefined {
  if (maxPayload >= PAYLOAD_BYTES_MAX) return undefined;
  return `max_payload is ${maxPayload} bytes, too little for large objects and replicated storage; add to the configuration: max_payload: ${PAYLOAD_BYTES_MAX / 2 ** 20}MB`;
}

/** What a server's greeting shows to be missing. In a cluster, JetStream may run on the other servers. */
export function missingSettings(info: ServerInfo | undefined): string[] {
  if (info === undefined) return [];
  return [info.jetstream || info.cluster ? [] : jetStreamAdvice, payloadAdvice(info.max_payload) ?? []].flat();
}
