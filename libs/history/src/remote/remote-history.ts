import { type Bus, isUnanswered, NoResponderError, type Subjects } from '@orrery/bus';
import { encodeMessage, historyv1 } from '@orrery/proto';
import { errorMessage, type Milliseconds, tryParseJson } from '@orrery/runtime';
import { changeOf, versionOf } from '../events.ts';
import {
  type Change,
  type ChangeQuery,
  type History,
  HistoryError,
  type Moment,
  type ObjectVersion,
  type RequestLog,
  type Selection,
  type Span,
} from '../history.ts';
import type { Operation } from '../operation.ts';
import { isOperation } from '../operations/operation-files.ts';
import { requestLogsOf } from '../requests/request-log.ts';
import { spanOf } from '../spans.ts';

const Method = historyv1.Query_Method;
/** A query may wait for a checkpoint of a large cluster. */
const timeoutMs = 15_000;

/** In one response; the client requests the rest. */
export const changesPerResponseMax = 2_000;

/** A running cluster's past, from its recorder. Each call sees the writes that were acknowledged before it, unless the recorder is seconds behind. */
export class RemoteHistory implements History {
  constructor(
    private readonly bus: Pick<Bus, 'request'>,
    private readonly subjects: Subjects,
  ) {}

  async span(): Promise<Span> {
    const { bounds } = await this.query({ method: Method.METHOD_SPAN });
    return spanOf(bounds.flatMap((first, at) => (at % 2 === 0 ? [{ first, last: bounds[at + 1] as Moment }] : [])));
  }

  async revisionAt(timeMs: Milliseconds, upTo?: number): Promise<number> {
    return (await this.query({ method: Method.METHOD_REVISION_AT, timeMs, revision: upTo })).revision;
  }

  async objectsAt(revision: number, selection: Selection = {}): Promise<ObjectVersion[]> {
    return (await this.query({ ...selection, method: Method.METHOD_OBJECTS_AT, revision })).events.map(versionOf);
  }

  async changeAt(revision: number): Promise<Change | undefined> {
    return (await this.query({ method: Method.METHOD_CHANGE_AT, revision })).events.map(changeOf)[0];
  }

  async changes(query: ChangeQuery): Promise<Change[]> {
    const found: Change[] = [];
    for (let rest = query; ;) {
      const { events } = await this.query({ ...rest, method: Method.METHOD_CHANGES, revision: rest.upTo });
      found.push(...events.map(changeOf));
      const last = events[changesPerResponseMax - 1]?.revision;
      if (last === undefined || found.length >= query.limit) return found;
      const bound = query.newestFirst ? { upTo: last - 1 } : { after: last };
      rest = { ...rest, ...bound, limit: query.limit - found.length };
    }
  }

  async operations(): Promise<Operation[]> {
    return (await this.list(Method.METHOD_OPERATIONS)).filter(isOperation);
  }

  async requestLogs(): Promise<RequestLog[]> {
    return requestLogsOf(await this.list(Method.METHOD_REQUEST_LOGS));
  }

  async detailsOf(id: string): Promise<unknown> {
    return tryParseJson((await this.query({ method: Method.METHOD_OPERATION_DETAILS, name: id, revision: 0 })).json);
  }

  private async list(method: historyv1.Query_Method): Promise<unknown[]> {
    const { json } = await this.query({ method, revision: 0 });
    return [tryParseJson(json)].flat();
  }

  private async query(query: Partial<historyv1.Query>): Promise<historyv1.QueryResponse> {
    const response = historyv1.QueryResponse.decode(await this.request(historyv1.Query.fromPartial(query)));
    if (response.errorReason === '') return response;
    throw new HistoryError(response.errorReason as HistoryError['reason'], response.errorMessage);
  }

  private async request(query: historyv1.Query): Promise<Uint8Array> {
    try {
      return await this.bus.request(this.subjects.history(), encodeMessage(historyv1.Query, query), { timeoutMs });
    } catch (cause) {
      if (!isUnanswered(cause)) throw cause;
      const problem = cause instanceof NoResponderError ? 'is not running' : `did not respond: ${errorMessage(cause)}`;
      throw new HistoryError('unavailable', `the cluster's history is unavailable: the recorder ${problem}`, { cause });
    }
  }
}
