import type { StreamState } from '../streams/streams.ts';
import type { ConsumerInfo, StreamConfig, StreamInfo } from './jet-stream-api.ts';

/** The response to `STREAM.INFO`. */
export interface EventStreamInfo {
  readonly config: StreamConfig & { readonly subjects?: readonly string[] };
  readonly cluster?: { readonly leader?: string };
  readonly state: StreamInfo['state'] & {
    readonly bytes: number;
    readonly num_deleted?: number;
    /** Only for a request with `subjects_filter`. */
    readonly subjects?: Readonly<Record<string, number>>;
  };
}

interface ListedConsumer extends ConsumerInfo {
  readonly name: string;
  readonly delivered: { readonly stream_seq: number; readonly consumer_seq: number };
  readonly ack_floor: { readonly stream_seq: number };
  readonly num_ack_pending: number;
  readonly num_waiting: number;
}

/** The response to `CONSUMER.LIST`. */
export interface ConsumerList {
  readonly consumers: readonly ListedConsumer[] | null;
  /** Those of a server that did not respond. */
  readonly missing?: readonly string[];
}

/** `prefix` begins all of the stream's subjects. Throws for responses that may be stale or incomplete. */
export function streamStateOf(
  name: string,
  prefix: string,
  { state, cluster, config }: EventStreamInfo,
  list: ConsumerList,
): StreamState {
  if (cluster && !cluster.leader) throw new Error('it has no leader');
  if (list.missing?.length) throw new Error(`NATS does not report the consumer ${list.missing.join(', ')}`);
  const { messages: count, last_seq: last, subjects = {} } = state;
  return {
    name,
    count,
    counts: Object.fromEntries(Object.entries(subjects).map(([subject, of]) => [subject.slice(prefix.length), of])),
    first: count > 0 ? state.first_seq : last + 1,
    last,
    fill: state.bytes / Number(config.max_bytes),
    consumers: (list.consumers ?? []).map((one) => ({
      name: one.name,
      delivered: one.delivered.stream_seq,
      acknowledged: one.num_ack_pending === 0 ? one.delivered.stream_seq : one.ack_floor.stream_seq,
      deliveries: one.delivered.consumer_seq,
      pending: one.num_pending,
      unacknowledged: one.num_ack_pending,
      isPulling: one.num_waiting > 0,
    })),
  };
}
