import type { LogRecord, LogSource } from '../records/log-record.ts';

/** `withoutJson` leaves out the fields of a JSON message. `bare` also has the labels as one list, so that no user's key is a field. */
export type DocumentForm = 'full' | 'withoutJson' | 'bare';

export const defaultIndex = 'orrery-logs-%Y.%m.%d';

const keyword = { type: 'keyword' };

/** Keeps nanoseconds, and maps metadata as keywords, whatever the first value looks like. */
export const indexTemplate = {
  index_patterns: ['orrery-logs-*'],
  template: {
    mappings: {
      date_detection: false,
      dynamic_templates: [{ metadata: { path_match: 'kubernetes.*', match_mapping_type: 'string', mapping: keyword } }],
      properties: {
        '@timestamp': { type: 'date_nanos' },
        rank: { type: 'integer' },
        message: { type: 'text' },
        stream: keyword,
        orrery_service: keyword,
      },
    },
  },
};

/** A `create` action and a document for each record. */
export function bulkBody(records: readonly LogRecord[], index: string, form: DocumentForm): Uint8Array {
  const body = new Body(records.length * 512);
  let day = '-';
  let action = '';
  let lastSource: LogSource | undefined;
  let metadata = '';
  for (const { id, time, rank = 0, stream, message, fields, source } of records) {
    if (!time.startsWith(day)) {
      day = time.slice(0, 10);
      const name = index
        .replaceAll('%Y', day.slice(0, 4))
        .replaceAll('%m', day.slice(5, 7))
        .replaceAll('%d', day.slice(8));
      action = `{"create":{"_index":${JSON.stringify(name)},"_id":"`;
    }
    if (source !== lastSource) metadata = metadataOf(source, form);
    lastSource = source;
    // With `fields`, the message is valid JSON on one line. Copying it keeps large numbers exact.
    const json = fields && form === 'full' ? `,"json":${message}` : '';
    body.add(
      `${action}${id}"}}\n{"@timestamp":"${time}","rank":${rank},"stream":"${stream}","message":${JSON.stringify(message)}${json},${metadata}\n`,
    );
  }
  return body.bytes();
}

/** The end of a document, with the field names of Fluent Bit's Kubernetes filter. */
function metadataOf(
  { node, namespace, pod, podUid, container, restartCount, labels, service }: LogSource,
  form: DocumentForm,
): string {
  if (service !== undefined) return JSON.stringify({ orrery_service: service, kubernetes: { host: node } }).slice(1);
  const pairs = Object.entries(labels);
  const kubernetes = {
    host: node,
    namespace_name: namespace,
    pod_name: pod,
    pod_id: podUid,
    container_name: container,
    restart_count: restartCount,
    // A dot would make `app` an object beside `app.kubernetes.io/name`, and a string elsewhere.
    ...(form === 'bare'
      ? { label_list: pairs.map(([key, value]) => `${key}=${value}`) }
      : { labels: Object.fromEntries(pairs.map(([key, value]) => [key.replaceAll('.', '_'), value])) }),
  };
  return JSON.stringify({ kubernetes }).slice(1);
}

/** Collects text as bytes in small steps: one string of a megabyte would stay in the heap until a full collection. */
class Body {
  private buffer: Buffer;
  private length = 0;
  private text = '';

  constructor(bytesExpected: number) {
    this.buffer = Buffer.allocUnsafe(bytesExpected);
  }

  add(text: string): void {
    this.text += text;
    if (this.text.length >= 16 * 1024) this.write();
  }

  bytes(): Uint8Array {
    this.write();
    return this.buffer.subarray(0, this.length);
  }

  private write(): void {
    const needed = this.length + 3 * this.text.length;
    if (needed > this.buffer.length) {
      const grown = Buffer.allocUnsafe(Math.ceil(1.5 * needed));
      this.buffer.copy(grown, 0, 0, this.length);
      this.buffer = grown;
    }
    this.length += this.buffer.write(this.text, this.length);
    this.text = '';
  }
}
