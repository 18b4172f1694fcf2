import { type LogRecord, type LogSource, uniqueIdOf } from '../records/log-record.ts';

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
        cluster_time: { type: 'date_nanos' },
        // All fields of the bare form: an index at its limit of fields can add none.
        kubernetes: {
          properties: {
            host: keyword,
            namespace_name: keyword,
            pod_name: keyword,
            pod_id: keyword,
            container_name: keyword,
            restart_count: { type: 'long' },
            label_list: keyword,
          },
        },
      },
    },
  },
};

/** Builds the bodies of bulk requests in one buffer, which the next body overwrites. What records share is encoded once. */
export class BulkBody {
  private buffer = Buffer.alloc(0);
  private length = 0;

  constructor(
    private readonly index: string,
    private readonly runId = '',
  ) {}

  /** A `create` action and a document for each record. */
  of(records: readonly LogRecord[], form: DocumentForm): Uint8Array {
    this.length = 0;
    let day = '-';
    let action = this.buffer;
    let lastSource: LogSource | undefined;
    let metadata = this.buffer;
    for (const record of records) {
      const { realTime, rank = 0, stream, message, fields, source } = record;
      const time = realTime ?? record.time;
      if (!time.startsWith(day)) {
        day = time.slice(0, 10);
        action = Buffer.from(`{"create":{"_index":${JSON.stringify(this.indexOf(day))},"_id":"`);
      }
      if (source !== lastSource) metadata = Buffer.from(`,${metadataOf(source, form)}\n`);
      lastSource = source;
      // With `fields`, the message is valid JSON on one line. Copying it keeps large numbers exact.
      const json = fields && form === 'full' ? `,"json":${message}` : '';
      const clusterTime = realTime && form !== 'bare' ? `,"cluster_time":"${record.time}"` : '';
      const own = `${uniqueIdOf(record, this.runId)}"}}\n{"@timestamp":"${time}"${clusterTime},"rank":${rank},"stream":"${stream}","message":${JSON.stringify(message)}${json}`;
      this.add(action, own, metadata);
    }
    return this.buffer.subarray(0, this.length);
  }

  indexOfRecord({ realTime, time }: LogRecord): string {
    return this.indexOf((realTime ?? time).slice(0, 10));
  }

  private indexOf(day: string): string {
    const [year = '', month = '', date = ''] = day.split('-');
    return this.index.replaceAll('%Y', year).replaceAll('%m', month).replaceAll('%d', date);
  }

  private add(before: Uint8Array, text: string, after: Uint8Array): void {
    const needed = this.length + before.length + 3 * text.length + after.length;
    if (needed > this.buffer.length) this.buffer = Buffer.concat([this.buffer], Math.ceil(1.5 * needed));
    this.buffer.set(before, this.length);
    this.length += before.length;
    this.length += this.buffer.write(text, this.length);
    this.buffer.set(after, this.length);
    this.length += after.length;
  }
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
