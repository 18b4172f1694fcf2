import type { LogRecord } from '../records/log-record.ts';
import { BulkBody, type DocumentForm, defaultIndex, indexTemplate } from './bulk-body.ts';
import type { Delivery, Destination } from './destination.ts';
import { afterFailure, combined, type Endpoint, isSuccess, reasonOf } from './endpoint.ts';

interface ItemResult {
  readonly status?: number;
  readonly error?: { readonly type?: string; readonly reason?: string };
}

/** What is tried next when the mapping rejects a document. */
const simplerForm: Record<DocumentForm, DocumentForm | undefined> = {
  full: 'withoutJson',
  withoutJson: 'bare',
  bare: undefined,
};
/** These come with status 400, but say nothing about the document. */
const indexErrors = ['index_closed_exception', 'invalid_index_name_exception', 'validation_exception'];
const query = { filter_path: 'errors,items.*.status,items.*.error.type,items.*.error.reason,error' };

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
      return await this.bulk(records, 'full', signal);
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

  private async bulk(records: readonly LogRecord[], form: DocumentForm, signal: AbortSignal): Promise<Delivery> {
    const request = { path: '/_bulk', query, contentType: 'application/x-ndjson' };
    const response = await this.endpoint.request({ ...request, body: this.body.of(records, form) }, signal);
    // Documents fail one by one, so 400 for the whole request is a problem of the URL or the server.
    if (response.status === 400) return { retry: records, reason: reasonOf(response) };
    if (!isSuccess(response.status)) return afterFailure(response, records, (part) => this.bulk(part, form, signal));
    const { retry, unmapped, reason } = sortResults(response.body, records);
    const simpler = simplerForm[form];
    if (unmapped.length === 0 || simpler === undefined) return { retry, rejected: unmapped.length, reason };
    return combined({ retry, reason }, await this.bulk(unmapped, simpler, signal));
  }
}

/** Throws for anything but a bulk response: some other server must not acknowledge records. */
function sortResults(body: Buffer, records: readonly LogRecord[]) {
  const sorted = { retry: [] as LogRecord[], unmapped: [] as LogRecord[], reason: undefined as string | undefined };
  if (body.toString('latin1', 0, 16) === '{"errors":false,') return sorted;
  const { items } = JSON.parse(body.toString()) as { items?: { create?: ItemResult }[] };
  if (items?.length !== records.length) throw new Error('the response is not that of a bulk request');
  for (const [at, record] of records.entries()) {
    const { status = 500, error } = items[at]?.create ?? {};
    if (isSuccess(status) || status === 409) continue;
    sorted.reason = `${status} ${error?.type}: ${error?.reason?.slice(0, 300)}`;
    (status === 400 && !indexErrors.includes(error?.type ?? '') ? sorted.unmapped : sorted.retry).push(record);
  }
  return sorted;
}
