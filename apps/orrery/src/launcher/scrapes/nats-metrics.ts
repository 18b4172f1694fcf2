import { MetricsRegistry } from '@orrery/service';

/** The fields that we read of `/varz`. */
export type Varz = { readonly server_id?: string; readonly server_name?: string } & Readonly<Record<string, unknown>>;

/** The fields that we read of `/jsz?consumers=true`. */
export interface Jsz {
  readonly disabled?: boolean;
  readonly config?: { readonly max_memory?: number; readonly max_storage?: number };
  readonly streams?: number;
  readonly consumers?: number;
  readonly messages?: number;
  readonly bytes?: number;
  readonly meta_cluster?: Group;
  readonly account_details?: readonly { readonly name: string; readonly stream_detail?: readonly Stream[] }[];
}

/** A Raft group; a single server has none. */
interface Group {
  readonly leader?: string;
}

interface Stream {
  readonly name: string;
  readonly cluster?: Group;
  readonly state?: Readonly<
    Partial<Record<'messages' | 'bytes' | 'first_seq' | 'last_seq' | 'consumer_count', number>>
  >;
  readonly consumer_detail?: readonly Consumer[];
}

interface Consumer {
  readonly name: string;
  readonly delivered?: { readonly consumer_seq?: number; readonly stream_seq?: number };
  readonly num_pending?: number;
  readonly num_ack_pending?: number;
  readonly num_redelivered?: number;
}

type Labels = Readonly<Record<string, string>>;

/** A server's monitoring endpoints in the Prometheus text format. As in prometheus-nats-exporter, whose names these are, all series are gauges. */
export function natsMetrics(varz: Varz, jsz: Jsz): string {
  const registry = new MetricsRegistry();
  const add = (prefix: string, source: string, labels: Labels, values: Readonly<Record<string, unknown>>): void => {
    for (const [field, value] of Object.entries(values)) {
      if (typeof value !== 'number' || !/^\w+$/.test(field)) continue;
      registry
        .gauge({ name: `${prefix}_${field}`, help: `From ${source} of NATS.`, labels: Object.keys(labels) })
        .of(...Object.values(labels))
        .set(value);
    }
  };
  const { server_id = '', server_name = '' } = varz;
  const leads = (group: Group | undefined) => String(jsz.meta_cluster === undefined || group?.leader === server_name);
  add('gnatsd_varz', '/varz', { server_id }, varz);

  const server = { server_id, server_name, is_meta_leader: leads(jsz.meta_cluster) };
  add('jetstream_server', '/jsz', server, serverValues(jsz));
  for (const account of jsz.account_details ?? []) {
    for (const { name, cluster, state = {}, consumer_detail: consumers = [] } of account.stream_detail ?? []) {
      const stream = { ...server, account: account.name, stream_name: name, is_stream_leader: leads(cluster) };
      const { messages: total_messages, bytes: total_bytes, first_seq, last_seq, consumer_count } = state;
      add('jetstream_stream', '/jsz', stream, { total_messages, total_bytes, first_seq, last_seq, consumer_count });
      for (const consumer of consumers)
        add('jetstream_consumer', '/jsz', { ...stream, consumer_name: consumer.name }, consumerValues(consumer));
    }
  }
  return registry.text();
}

function serverValues({ disabled, config, streams = 0, consumers = 0, messages = 0, bytes = 0 }: Jsz) {
  return {
    jetstream_disabled: Number(disabled === true),
    max_memory: config?.max_memory,
    max_storage: config?.max_storage,
    total_streams: streams,
    total_consumers: consumers,
    total_messages: messages,
    total_message_bytes: bytes,
  };
}

function consumerValues({ delivered, num_pending, num_ack_pending, num_redelivered }: Consumer) {
  return {
    delivered_consumer_seq: delivered?.consumer_seq,
    delivered_stream_seq: delivered?.stream_seq,
    num_pending,
    num_ack_pending,
    num_redelivered,
  };
}
