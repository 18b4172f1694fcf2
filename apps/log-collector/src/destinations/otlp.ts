import { encodeMessage } from '@orrery/proto';
import {
  anyValue,
  ExportLogsServiceRequest,
  ExportLogsServiceResponse,
  keyValues,
  type LogRecord as OtlpRecord,
} from '@orrery/proto/otlp';
import { type LogRecord, type LogSource, nanosOf, uniqueIdOf } from '../records/log-record.ts';
import type { Delivery, Destination } from './destination.ts';
import { afterFailure, bySource, type Endpoint, isSuccess, reasonOf } from './endpoint.ts';

const severities = new Map(
  Object.entries({ trace: 1, debug: 5, info: 9, warn: 13, warning: 13, error: 17, fatal: 21 }),
);
/** What OTLP retries, a request that can be halved, and wrong credentials or paths, which say nothing about the records. */
const recoverableStatuses = [429, 502, 503, 504, 413, 401, 403, 404, 407];
const scope = { name: 'orrery-log-collector', version: '' };
const noId = new Uint8Array();

/** OTLP over HTTP, as protobuf, with the attributes of OpenTelemetry's semantic conventions. */
export class Otlp implements Destination {
  readonly name = 'otlp';

  constructor(
    private readonly endpoint: Endpoint,
    private readonly runId = '',
  ) {}

  async send(records: readonly LogRecord[], signal: AbortSignal): Promise<Delivery> {
    const resourceLogs = bySource(records).map(([source, own]) => ({
      resource: { attributes: keyValues(resourceOf(source)) },
      scopeLogs: [{ scope, logRecords: own.map((record) => recordOf(record, this.runId)) }],
    }));
    const body = encodeMessage(ExportLogsServiceRequest, { resourceLogs });
    const response = await this.endpoint.request(
      { path: '/v1/logs', contentType: 'application/x-protobuf', body },
      signal,
    );
    if (response.status >= 400 && !recoverableStatuses.includes(response.status))
      return { rejected: records.length, reason: reasonOf(response) };
    if (!isSuccess(response.status)) return afterFailure(response, records, (part) => this.send(part, signal));
    // Some receivers respond with JSON whatever they were sent.
    if (response.body.toString('latin1', 0, 1) === '{') return {};
    const { partialSuccess } = ExportLogsServiceResponse.decode(response.body);
    const rejected = Math.min(Math.max(0, Number(partialSuccess?.rejectedLogRecords ?? 0)), records.length);
    return { rejected, reason: partialSuccess?.errorMessage };
  }

  stop(): void {
    this.endpoint.close();
  }
}

function resourceOf({
  node,
  namespace,
  pod,
  podUid,
  container,
  restartCount,
  labels,
  service,
}: LogSource): Record<string, unknown> {
  if (service !== undefined) return { 'service.name': service, 'k8s.node.name': node };
  return {
    'service.name': labels['app.kubernetes.io/name'] ?? labels.app ?? container,
    'k8s.node.name': node,
    'k8s.namespace.name': namespace,
    'k8s.pod.name': pod,
    'k8s.pod.uid': podUid,
    'k8s.container.name': container,
    'k8s.container.restart_count': restartCount,
    ...Object.fromEntries(Object.entries(labels).map(([key, value]) => [`k8s.pod.label.${key}`, value])),
  };
}

function recordOf(record: LogRecord, runId: string): OtlpRecord {
  const { time, realTime, stream, message, fields } = record;
  const level = fields?.level ?? fields?.severity;
  const severityText = typeof level === 'string' ? level : '';
  return {
    timeUnixNano: nanosOf(record),
    observedTimeUnixNano: 0n,
    severityNumber: severities.get(severityText.toLowerCase()) ?? 0,
    severityText,
    body: anyValue(message),
    attributes: keyValues({
      ...fields,
      'log.iostream': stream,
      'log.record.uid': uniqueIdOf(record, runId),
      ...(realTime && { 'orrery.cluster_time': time }),
    }),
    traceId: idOf(fields?.trace_id ?? fields?.traceId, 16),
    spanId: idOf(fields?.span_id ?? fields?.spanId, 8),
  };
}

function idOf(hex: unknown, bytes: number): Uint8Array {
  const id = typeof hex === 'string' && hex.length === 2 * bytes ? Buffer.from(hex, 'hex') : noId;
  return id.length === bytes ? id : noId;
}
