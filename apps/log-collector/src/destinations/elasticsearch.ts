import type { LogRecord } from '../records/log-record.ts';
import { BulkBody, type DocumentForm, defaultIndex, indexTemplate } from './bulk-body.ts';
import type { Delivery, Destination } from './destination.ts';
import { afterFailure, combined, type Endpoint, isSuccess, reasonOf } from './endpoint.ts';

interface ItemResult {
  readonly status?: number;
  /** `used`: the document was rejected, and a data stream keeps it apart, whatever the status says. */
  readonly failure_store?: string;
  readonly error?: { readonly type?: string; readonly reason?: string };
}

interface BulkOutcome extends Delivery {
  /** With status 400, in every form. */
  readonly refused?: readonly LogRecord[];
}

const refusalNotice = 'The index has refused a log line here; see orrery logs log-collector.';
/** What is tried next when the mapping rejects a document. */
const simplerForm: Record<DocumentForm, DocumentForm | undefined> = {
  full: 'withoutJson',
  withoutJson: 'bare',
  bare: undefined,
};
/** These come with status 400, but say nothing about the document. */
const indexErrors = ['index_closed_exception', 'invalid_index_name_exception', 'validation_exception'];
const query = {
  filter_path: 'errors,items.*.status,items.*.failure_store,items.*.error.type,items.*.error.reason,error',
};

/** The bulk API of Elasticsearch and OpenSearch. Documents are created under the record's id, so a repeated record is a conflict and no duplicate. */
export class Elasticsearch implements Destination {
  readonly name = 'elasticsearch';
  private readonly body: BulkBody;
  private needsTemplate: boolean;

  constructor(
    private readonly endpoint: Endpoint,
    private readonly index = defaultIndex,
    runId = '',
  ) {
    this.body = new BulkBody(index, runId);
    this.needsTemplate = index === defaultIndex;
  }

  async send(records: readonly LogRecord[], signal: AbortSignal): Promise<Delivery> {
    try {
      if (this.needsTemplate) await this.createTemplate(signal);
      const { refused = [], ...delivery } = await this.bulk(records, 'full', signal);
      return refused.length === 0 ? delivery : await this.judge(records, refused, delivery, signal);
    } catch (error) {
      // The server may come back empty.
      this.needsTemplate = this.index === defaultIndex;
      throw error;
    }
  }

  stop(): void {
    this.endpoint.close();
  }

  /** An existing template stays (400), and a user who may only write documents (403) gets dynamic mapping. */
  private async createTemplate(signal: AbortSignal): Promise<void> {
    const request = {
      path: '/_index_template/orrery-logs',
      query: { create: 'true' },
      contentType: 'application/json',
    };
    const response = await this.endpoint.request(
      { ...request, method: 'PUT', body: JSON.stringify(indexTemplate) },
      signal,
    );
    if (response.status >= 500 || response.status === 401 || response.status === 429)
      throw new Error(reasonOf(response));
    this.needsTemplate = false;
  }

  /**
   * Status 400 does not tell a bad record from an index that takes none, as at the shard limit or without its pipeline. A record is dropped only if its
   * index has stored another one. Where it has not, it gets a notice of the refusal, which shows whether it works.
   */
  private async judge(
    records: readonly LogRecord[],
    refused: readonly LogRecord[],
    sent: Delivery,
    signal: AbortSignal,
  ): Promise<Delivery> {
    const indexOf = (record: LogRecord) => this.body.indexOfRecord(record);
    const unstored = new Set([...refused, ...(sent.retry ?? [])]);
    const working = new Set(records.filter((record) => !unstored.has(record)).map(indexOf));
    let delivery = sent;
    for (const [index, lines] of Map.groupBy(refused, indexOf))
      delivery = combined(delivery, working.has(index) ? { rejected: lines.length } : await this.probe(lines, signal));
    return delivery;
  }

  private async probe(lines: readonly LogRecord[], signal: AbortSignal): Promise<Delivery> {
    const notices = lines.slice(0, 1).map((line) => ({ ...line, id: `${line.id}-refused`, message: refusalNotice }));
    const probed = await this.bulk(notices, 'bare', signal);
    if (probed.refused?.length || probed.retry?.length) return { retry: lines };
    // The index may have been repaired just now.
    const { refused = [], ...again } = await this.bulk(lines, 'bare', signal);
    return combined(again, { rejected: refused.length });
  }

  private async bulk(records: readonly LogRecord[], form: DocumentForm, signal: AbortSignal): Promise<BulkOutcome> {
    const request = { path: '/_bulk', query, contentType: 'application/x-ndjson' };
    const response = await this.endpoint.request({ ...request, body: this.body.of(records, form) }, signal);
    // Documents fail one by one, so 400 for the whole request is a problem of the URL or the server.
    if (response.status === 400) return { retry: records, reason: reasonOf(response) };
    if (!isSuccess(response.status)) return afterFailure(response, records, (part) => this.send(part, signal));
    const { retry, unmapped, reason } = sortResults(response.body, records);
    const simpler = simplerForm[form];
    if (unmapped.length === 0 || simpler === undefined) return { retry, rejected: 0, refused: unmapped, reason };
    const simplified = await this.bulk(unmapped, simpler, signal);
    return { ...simplified, ...combined({ retry, reason }, simplified) };
  }
}

/** Throws for anything but a bulk response: some other server must not acknowledge records. */
function sortResults(body: Buffer, records: readonly LogRecord[]) {
  const sorted = { retry: [] as LogRecord[], unmapped: [] as LogRecord[], reason: undefined as string | undefined };
  if (body.toString('latin1', 0, 16) === '{"errors":false,' && !body.includes('"used"')) return sorted;
  const { items } = JSON.parse(body.toString()) as { items?: { create?: ItemResult }[] };
  if (items?.length !== records.length) throw new Error('the response is not that of a bulk request');
  for (const [at, record] of records.entries()) {
    const { status = 500, error, failure_store: failureStore } = items[at]?.create ?? {};
    const isSetAside = failureStore === 'used';
    if (!isSetAside && (isSuccess(status) || status === 409)) continue;
    sorted.reason = isSetAside
      ? 'moved to the failure store'
      : `${status} ${error?.type}: ${error?.reason?.slice(0, 300)}`;
    (isSetAside || (status === 400 && !indexErrors.includes(error?.type ?? '')) ? sorted.unmapped : sorted.retry).push(
      record,
    );
  }
  return sorted;
}
