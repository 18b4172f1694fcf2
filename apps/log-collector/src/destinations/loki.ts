import { type LogRecord, type LogSource, nanosOf } from '../records/log-record.ts';
import type { Delivery, Destination } from './destination.ts';
import { afterFailure, bySource, type Endpoint, isSuccess } from './endpoint.ts';

/** Loki's push API, as JSON. Pod labels are structured metadata: as stream labels they would exceed Loki's limits. */
export class Loki implements Destination {
  readonly name = 'loki';

  constructor(private readonly endpoint: Endpoint) {}

  async send(records: readonly LogRecord[], signal: AbortSignal): Promise<Delivery> {
    const streams = bySource(records).flatMap(([source, own]) => {
      const metadata = metadataOf(source);
      return [...Map.groupBy(own, ({ stream }) => stream)].map(([stream, entries]) => ({
        stream: { ...labelsOf(source), stream },
        values: entries.map((record) => [String(nanosOf(record)), record.message, ...metadata]),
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

function labelsOf({ node, namespace, pod, container, service }: LogSource): Record<string, string> {
  return service === undefined ? { node, namespace, pod, container } : { node, orrery_service: service };
}

/** Named as kube-state-metrics names them: `label_app_kubernetes_io_name`. */
function metadataOf({ labels }: LogSource): [] | [Record<string, string>] {
  const pairs = Object.entries(labels).map(([key, value]) => [`label_${key.replace(/\W/g, '_')}`, value]);
  return pairs.length === 0 ? [] : [Object.fromEntries(pairs)];
}
