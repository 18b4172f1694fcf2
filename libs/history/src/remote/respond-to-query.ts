import { historyv1 } from '@orrery/proto';
import { eventOf } from '../events.ts';
import { type History, HistoryError, type Selection } from '../history.ts';
import { rangesOf } from '../spans.ts';
import { encodeResponse } from './encode-response.ts';
import { changesPerResponseMax } from './remote-history.ts';

const Method = historyv1.Query_Method;

/** The serving side of `RemoteHistory`. `historyWith` gets the newest revision that the query needs; `undefined`: the cluster's current one. */
export async function respondToQuery(
  request: Uint8Array,
  historyWith: (revision: number | undefined) => Promise<History>,
): Promise<Uint8Array> {
  const response = historyv1.QueryResponse.fromPartial({});
  try {
    const query = historyv1.Query.decode(request);
    Object.assign(response, await resultOf(query, await historyWith(query.revision)));
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    Object.assign(response, { errorReason: error.reason, errorMessage: error.message });
  }
  return encodeResponse(response);
}

async function resultOf(query: historyv1.Query, history: History): Promise<Partial<historyv1.QueryResponse>> {
  const { after = 0, revision = Number.POSITIVE_INFINITY, newestFirst } = query;
  switch (query.method) {
    case Method.METHOD_SPAN:
      return { bounds: rangesOf(await history.span()).flatMap(({ first, last }) => [first, last]) };
    case Method.METHOD_REVISION_AT:
      return { revision: await history.revisionAt(query.timeMs, revision) };
    case Method.METHOD_OBJECTS_AT:
      return { events: (await history.objectsAt(revision, selectionOf(query))).map(eventOf) };
    case Method.METHOD_CHANGE_AT: {
      const change = await history.changeAt(revision);
      return { events: change ? [eventOf(change)] : [] };
    }
    case Method.METHOD_CHANGES: {
      const limit = Math.min(query.limit, changesPerResponseMax);
      const changes = await history.changes({ ...selectionOf(query), after, upTo: revision, limit, newestFirst });
      return { events: changes.map(eventOf) };
    }
    case Method.METHOD_OPERATIONS:
      return { json: JSON.stringify(await history.operations()) };
    case Method.METHOD_OPERATION_DETAILS:
      return { json: JSON.stringify(await history.detailsOf(query.name ?? '')) ?? '' };
    case Method.METHOD_REQUEST_LOGS:
      return { json: JSON.stringify((await history.requestLogs?.()) ?? []) };
    default:
      throw new HistoryError('invalid', 'the recorder does not support this query: it is of an older release');
  }
}

function selectionOf({ group, resource, namespace, name }: historyv1.Query): Selection {
  const fields = Object.entries({ group, resource, namespace, name });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
