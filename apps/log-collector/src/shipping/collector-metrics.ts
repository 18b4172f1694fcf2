import type { MetricsRegistry, Value } from '@orrery/service';

export type DestinationMetrics = Readonly<Record<'sent' | 'rejected' | 'overflowed' | 'retries', Value>>;

interface Gauges {
  files(): number;
  bufferBytes(): number;
  backlogs(): [destination: string, records: number][];
}

const prefix = 'orrery_log_collector';

/** Every counter starts at 0, so that an alert sees its first increase. */
export function collectorMetrics(registry: MetricsRegistry, { files, bufferBytes, backlogs }: Gauges) {
  const options = (name: string, help: string, ...labels: string[]) => ({ name: `${prefix}_${name}`, help, labels });
  registry.computed('gauge', options('files', 'Logs that are being tailed.'), () => [[[], files()]]);
  registry.computed('gauge', options('buffer_bytes', 'Size of the buffered records.'), () => [[[], bufferBytes()]]);
  registry.computed(
    'gauge',
    options('backlog_records', 'Records that a destination has not acknowledged.', 'destination'),
    () => backlogs().map(([destination, records]) => [[destination], records]),
  );
  const sent = registry.counter(
    options('records_sent_total', 'Records that a destination has accepted.', 'destination'),
  );
  const dropped = registry.counter(
    options('records_dropped_total', 'Records that a destination will never get.', 'destination', 'reason'),
  );
  const retries = registry.counter(
    options('retries_total', 'Failed deliveries that are repeated after a backoff.', 'destination'),
  );
  return {
    read: registry.counter(options('records_read_total', 'Records read from log files.')).of(),
    gaps: registry
      .counter(options('gaps_total', 'Times that log files were removed before they could be opened.'))
      .of(),
    of: (destination: string): DestinationMetrics => ({
      sent: sent.of(destination),
      rejected: dropped.of(destination, 'rejected'),
      overflowed: dropped.of(destination, 'buffer_full'),
      retries: retries.of(destination),
    }),
  };
}
