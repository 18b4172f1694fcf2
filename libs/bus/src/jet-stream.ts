/** JetStream's own API, below the `Bus` interface, for the code that operates nats-server. */
import type * as natsDial from './nats/nats-dial.ts';

export { headersOf, JetStreamApi, type StreamConfig, type StreamState } from './nats/jet-stream-api.ts';
export type { DialOptions } from './nats/nats-dial.ts';
export { LOG_REPLICAS } from './nats/nats-log.ts';
export { eventStreamConfig } from './nats/nats-streams.ts';

/** Loads the NATS client on the first call: a cluster on the in-memory bus never needs it. */
export const dial: typeof natsDial.dial = async (...args) => (await import('./nats/nats-dial.ts')).dial(...args);
