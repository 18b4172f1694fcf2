import { type Bus, isUnanswered, NoResponderError, requestLogPage, type Subjects } from '@orrery/bus';
import { encodeMessage, statusv1 } from '@orrery/proto';
import { type Milliseconds, tryParseJson } from '@orrery/runtime';
import type { RequestLog } from '../history.ts';
import { requestLogsOf } from './request-log.ts';

/** As many as `--topology ha` has. Higher numbers are tried for as long as they respond. */
const serversMin = 3;
const timeoutMs: Milliseconds = 1_000;

/** Of the API servers that run now. If one is silent or of an older release, no log has watches, since that one's are unknown. `known` are instances that the cluster has had. */
export async function fetchRequestLogs(
  bus: Pick<Bus, 'request'>,
  subjects: Subjects,
  known: readonly string[] = [],
): Promise<RequestLog[]> {
  const request = encodeMessage(statusv1.StatusRequest, { metricsPath: requestLogPage });
  const logs: RequestLog[] = [];
  let isComplete = true;
  // Servers that were removed leave gaps in the numbers.
  const highest = Math.max(1, ...known.map((instance) => Number(/-(\d{1,3})$/.exec(instance)?.[1] ?? 1)));
  for (let number = 1, last = highest - 1 + serversMin; number <= last; number++) {
    try {
      const response = await bus.request(subjects.status('apiserver', `apiserver-${number}`), request, { timeoutMs });
      const found = requestLogsOf(tryParseJson(statusv1.StatusResponse.decode(response).metrics ?? ''));
      logs.push(...found);
      isComplete &&= found.length > 0;
      last = Math.max(last, number + 1);
    } catch (error) {
      if (!isUnanswered(error)) throw error;
      isComplete &&= error instanceof NoResponderError;
    }
  }
  return isComplete ? logs : logs.map((log) => ({ ...log, watches: undefined }));
}
