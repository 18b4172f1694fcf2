import { badRequest, timeout } from '@orrery/api';
import { awaited, driveTask, durationProblem, parseDuration, type Task, type Timers, type Work } from '@orrery/runtime';
import type { ApiRequest } from '../http/api-request.ts';
import { isLongRunning } from '../request-info/long-running.ts';
import type { RequestInfo } from '../request-info/request-info.ts';

/** The time that a request has, but for those that last by their nature; clients may ask for less: upstream's default. */
const requestTimeoutMs = 60_000;

/** Ends requests that take too long with 504; what they were doing is told by their signal. */
export class RequestDeadline {
  constructor(private readonly timers: Timers) {}

  *run<T>(request: ApiRequest, target: RequestInfo, work: (request: ApiRequest) => Work<T>): Task<T> {
    if (isLongRunning(target)) return yield* awaited(work(request));
    const timeoutMs = timeoutOf(request.query);
    const ended = new AbortController();
    const { signal } = ended;
    const onAbort = (): void => ended.abort();
    request.signal.addEventListener('abort', onAbort);
    if (request.signal.aborted) onAbort();
    return yield* awaited(
      new Promise<T>((resolve, reject) => {
        const timer = this.timers.after(timeoutMs, () => {
          reject(timeout('request did not complete within the allotted timeout'));
          ended.abort();
        });
        const done = <R>(settle: (result: R) => void) => {
          return (result: R): void => {
            timer.cancel();
            request.signal.removeEventListener('abort', onAbort);
            settle(result);
          };
        };
        driveTask(awaited(work({ ...request, signal })), done(resolve), done(reject));
      }),
    );
  }
}

function timeoutOf(query: URLSearchParams): number {
  const text = query.get('timeout') ?? '';
  if (text === '') return requestTimeoutMs;
  const wanted = parseDuration(text);
  if (wanted === undefined) {
    throw badRequest(`invalid timeout specified in the request URL - ${durationProblem(text)}`);
  }
  return wanted <= 0 ? requestTimeoutMs : Math.min(wanted, requestTimeoutMs);
}
