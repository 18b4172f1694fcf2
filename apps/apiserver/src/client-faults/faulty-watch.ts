import { expired } from '@orrery/api';
import { type Host, type Milliseconds, sleepOrStop, type Timers } from '@orrery/runtime';
import type { ActiveFault, ServiceContext } from '@orrery/service';
import type { ApiResponse } from '../http/api-response.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { representationFor } from '../registry/resource-handler.ts';

type Faults = NonNullable<ReturnType<NonNullable<ServiceContext['faults']>>>;
/** The faults of a kind that strike this client now. */
export type Strikes = (kind: Parameters<Faults['strikingClients']>[0]) => ActiveFault[];

interface Arrival {
  readonly result: IteratorResult<Uint8Array>;
  readonly at: Milliseconds;
}

/** Chunks that are read ahead; further events wait in the watch, and so lag more. */
const aheadMax = 1024;

/** The same watch, whose events the client's faults delay, or replace by its end. */
export function faultyWatch(
  response: ApiResponse,
  context: ResourceContext,
  strikes: Strikes,
  host: Host,
): ApiResponse {
  const { body } = response;
  if (!(Symbol.asyncIterator in body)) return response;
  return { ...response, body: chunksOf(body[Symbol.asyncIterator](), context, strikes, host) };
}

/** Reads ahead while it holds a chunk back, so that each is late by the delay, and not by the sum of all before it. */
async function* chunksOf(
  source: AsyncIterator<Uint8Array>,
  context: ResourceContext,
  strikes: Strikes,
  { clock, timers }: Host,
): AsyncIterable<Uint8Array> {
  const arrivals: Promise<Arrival>[] = [];
  let isLagging = false;
  const read = (): Promise<Arrival> => {
    const arrival = source.next().then((result) => {
      if (isLagging && !result.done && arrivals.length < aheadMax) read();
      return { result, at: clock.monotonic() };
    });
    // Thrown when its turn comes.
    arrival.catch(() => undefined);
    arrivals.push(arrival);
    return arrival;
  };
  try {
    for (;;) {
      const { result, at } = await (arrivals[0] ?? read());
      arrivals.shift();
      if (result.done || strikes('watch-break').length > 0) return;
      if (strikes('watch-expire').length > 0)
        return yield representationFor(context, clock).watchError(expired('injected fault: watch-expire').status);
      const lags = strikes('watch-lag');
      isLagging = lags.length > 0;
      if (isLagging && arrivals.length === 0) read();
      if (isLagging) await holdBack(lags, clock.monotonic() - at, timers, context.request.signal);
      yield result.value;
    }
  } finally {
    isLagging = false;
    // Not awaited: it may be queued behind a read that waits for the next event.
    source.return?.().catch(() => undefined);
  }
}

/** Waits for the rest of the longest delay, or until that fault ends. `undefined` without faults. */
export function holdBack(
  faults: readonly ActiveFault[],
  elapsed: Milliseconds,
  timers: Timers,
  signal: AbortSignal,
): Promise<unknown> | undefined {
  if (faults.length === 0) return undefined;
  return Promise.all(
    faults.map(({ delayMs, ended }) =>
      sleepOrStop(timers, Math.max(0, delayMs - elapsed), AbortSignal.any([signal, ended.signal])),
    ),
  );
}
