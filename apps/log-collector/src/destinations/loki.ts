import { type LogRecord, type LogSource, nanosOf } from '../records/log-record.ts';
import type { Delivery, Destination } from './destination.ts';
import { afterFailure, bySource, type Endpoint, isSuccess } from './endpoint.ts';

/** Loki rejects longer lines by default (`max_line_size: 256KB`). */
const lineBytesMax = 256_000;

/** Loki's push API, as JSON. Pod labels are structured metadata: as stream labels they would exceed Loki's limits. */
export class Loki implements Destination {
  readonly name = 'loki';

  constructor(private readonly endpoint: Endpoint) {}

  async send(records: readonly LogRecord[], signal: AbortSignal): Promise<Delivery> {
    const streams = bySource(records).flatMap(([source, own]) => {
      const metadata = metadataOf(source);
      return [...Map.groupBy(own, ({ stream }) => stream)].map(([stream, entries]) => ({
        stream: { ...labelsOf(source), stream },
        values: entries.flatMap((record) => entriesOf(record, metadata)),
      }));
    });
    const request = { path: '/loki/api/v1/push', contentType: 'application/json', body: JSON.stringify({ streams }) };
    const response = await this.endpoint.request(request, signal);
    return isSuccess(response.status) ? {} : afterFailure(response, records, (part) => this.send(part, signal));
  }

  stop(): void {
    this.endpoint.close();
  }
}

/** `part` orders the pieces of a long message, and keeps Loki from dropping equal ones as duplicates. */
function entriesOf(record: LogRecord, labels: Record<string, string>): unknown[] {
  const nanos = String(nanosOf(record));
  const common = record.realTime === undefined ? labels : { ...labels, cluster_time: record.time };
  return piecesOf(record.message).map((line, at, all) => {
    const metadata = all.length === 1 ? common : { ...common, part: String(at + 1) };
    return Object.keys(metadata).length === 0 ? [nanos, line] : [nanos, line, metadata];
  });
}

function piecesOf(message: string): string[] {
  if (Buffer.byteLength(message) <= lineBytesMax) return [message];
  const { read } = new TextEncoder().encodeInto(message, new Uint8Array(lineBytesMax));
  return [message.slice(0, read), ...piecesOf(message.slice(read))];
}

function labelsOf({ node, namespace, pod, container, service }: LogSource): Record<string, string> {
  return service === undefined ? { node, namespace, pod, container } : { node, orrery_service: service };
}

/** Named as kube-state-metrics names them: `label_app_kubernetes_io_name`. */
function metadataOf({ labels }: LogSource): Record<string, string> {
  const pairs = Object.entries(labels).map(([key, value]) => [`label_${key.replace(/\W/g, '_')}`, value]);
  return Object.fromEntries(pairs);
}
