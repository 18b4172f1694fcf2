import { hash } from 'node:crypto';
import { isEventStream, jetStreamName, type StreamKey } from '@orrery/bus';
import { eventStreamConfig, LOG_REPLICAS, type StreamConfig } from '@orrery/bus/jet-stream';
import { bytesMaxDefault } from '../stream-rebuild/stream-rebuild.ts';

const base62 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

export interface PeerFacts {
  /** The names of the other servers. */
  readonly peers: readonly string[];
  /** The names of servers that were removed. One that is in neither list may have just joined. */
  readonly formerPeers: readonly string[];
  /** The IDs of the other servers in JetStream's metadata group. */
  readonly followers: readonly string[];
  readonly streams: readonly StreamConfig[];
  readonly declared: readonly StreamKey[];
}

export type PeerChange =
  | { readonly kind: 'remove'; readonly peer: string }
  | { readonly kind: 'create' | 'update'; readonly config: StreamConfig };

/** What JetStream's metadata leader must change, so that the listed servers are the only ones and each has every event stream. */
export function planPeers({ peers, formerPeers, followers, streams, declared }: PeerFacts): PeerChange[] {
  const former = formerPeers.map(peerIdOf).find((id) => followers.includes(id));
  if (former) return [{ kind: 'remove', peer: former }];
  if (followers.toSorted().join() !== peers.map(peerIdOf).sort().join()) return [];
  const count = peers.length + 1;
  const updates = streams.flatMap((config): PeerChange[] => {
    const replicas = isEventStream(config.name) ? count : Math.min(count, LOG_REPLICAS);
    return config.num_replicas === replicas ? [] : [{ kind: 'update', config: { ...config, num_replicas: replicas } }];
  });
  // A service asks for three replicas, which it would not get from two servers, or while one of three is down.
  const missing = declared.filter((key) => !streams.some(({ name }) => name === jetStreamName(key)));
  return [
    ...updates,
    ...missing.map((key): PeerChange => ({ kind: 'create', config: eventStreamConfig(key, count, bytesMaxDefault) })),
  ];
}

/** As nats-server derives it. After a restart, that knows a dead server only by this ID. */
function peerIdOf(name: string): string {
  return [...hash('sha256', name, 'buffer').subarray(0, 8)].map((byte) => base62[byte % 62]).join('');
}
