import type { Bus, Subjects } from '@orrery/bus';
import { encodeMessage, historyv1 } from '@orrery/proto';
import { fetchRequestLogs } from '../requests/fetch-request-logs.ts';

/** The API servers themselves have the request logs of their current runs. `undefined` for another query, or if none responds. */
export async function respondWithoutRecorder(
  request: Uint8Array,
  bus: Pick<Bus, 'request'>,
  subjects: Subjects,
): Promise<Uint8Array | undefined> {
  if (historyv1.Query.decode(request).method !== historyv1.Query_Method.METHOD_REQUEST_LOGS) return undefined;
  const logs = await fetchRequestLogs(bus, subjects);
  if (logs.length === 0) return undefined;
  return encodeMessage(historyv1.QueryResponse, historyv1.QueryResponse.fromPartial({ json: JSON.stringify(logs) }));
}
