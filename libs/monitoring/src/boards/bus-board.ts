import { type Board, of, percentiles, quantile, rate } from './board.ts';

const all = of(undefined);
const nats = of('nats');

export const busBoard: Board = {
  name: 'bus',
  title: 'Bus',
  rows: {
    Requests: [
      {
        title: 'By topic and result',
        unit: 'ops',
        queries: { '{{topic}} {{result}}': rate(`orrery_bus_requests_total${all}`, 'topic, result') },
      },
      {
        title: 'By service',
        unit: 'ops',
        queries: { '{{orrery_service}}': rate(`orrery_bus_requests_total${all}`, 'orrery_service') },
      },
      {
        title: 'Latency, p99',
        unit: 's',
        queries: { '{{topic}}': quantile(0.99, `orrery_bus_request_duration_seconds_bucket${all}`, 'topic') },
      },
    ],
    'Registry log': [
      {
        title: 'Entries',
        unit: 'ops',
        queries: {
          appended: rate(`orrery_registry_log_appended_entries_total${all}`, 'cluster'),
          consumed: rate(`orrery_registry_log_consumed_entries_total${all}`, 'cluster'),
        },
      },
      {
        title: 'Consumer lag in revisions, including scrape skew',
        queries: {
          '{{instance}}': `topk(10, clamp_min(scalar(max(orrery_registry_log_appended_revision${all})) - orrery_registry_log_consumed_revision${all}, 0))`,
        },
      },
      {
        title: 'Commit to consumer',
        unit: 's',
        queries: percentiles(`orrery_registry_log_delivery_duration_seconds_bucket${all}`),
      },
    ],
    NATS: [
      {
        title: 'Messages',
        unit: 'ops',
        needs: 'NATS',
        queries: {
          '{{instance}} in': rate(`gnatsd_varz_in_msgs${nats}`, 'instance'),
          '{{instance}} out': rate(`gnatsd_varz_out_msgs${nats}`, 'instance'),
        },
      },
      {
        title: 'Traffic',
        unit: 'Bps',
        needs: 'NATS',
        queries: {
          '{{instance}} in': rate(`gnatsd_varz_in_bytes${nats}`, 'instance'),
          '{{instance}} out': rate(`gnatsd_varz_out_bytes${nats}`, 'instance'),
        },
      },
      {
        title: 'Connections',
        needs: 'NATS',
        queries: {
          '{{instance}} clients': `gnatsd_varz_connections${nats}`,
          '{{instance}} routes': `gnatsd_varz_routes${nats}`,
          '{{instance}} slow consumers, total': `gnatsd_varz_slow_consumers${nats}`,
        },
      },
      { title: 'Memory', unit: 'bytes', needs: 'NATS', queries: { '{{instance}}': `gnatsd_varz_mem${nats}` } },
      {
        title: 'Stream size',
        unit: 'bytes',
        needs: 'NATS',
        queries: { '{{instance}}': `sum by (instance) (jetstream_stream_total_bytes${nats})` },
      },
      {
        title: 'JetStream consumers',
        needs: 'NATS',
        queries: {
          consumers: `max(jetstream_stream_consumer_count${nats})`,
          // Services in one process read the log without a JetStream consumer.
          'longest backlog': `max(jetstream_consumer_num_pending${nats}) or max(jetstream_stream_consumer_count${nats}) == 0`,
        },
      },
    ],
  },
};
