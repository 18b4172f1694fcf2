import { type Draft, Event, tooLarge } from '@orrery/api/objects';
import {
  type Bus,
  isUnanswered,
  NoResponderError,
  PayloadTooLargeError,
  RequestTimeoutError,
  type Subjects,
} from '@orrery/bus';
import { apiv1, decodeShared, encodeShared } from '@orrery/proto';
import {
  awaited,
  type EagerIterator,
  forEachOf,
  type Milliseconds,
  streamOf,
  type Task,
  type Timer,
  type Timers,
  taskPromise,
} from '@orrery/runtime';
import { causeText, type WriteCause } from '../cause/write-cause.ts';
import {
  type ApiSendOptions,
  type ApiStreamOptions,
  type ApiTransport,
  type ApiTransportRequest,
  type ApiTransportResponse,
  type ApiTransportStream,
  ApiUnreachableError,
  isForLease,
} from './api-transport.ts';
import { RequestGate } from './request-gate.ts';
import { collectionPath } from './resource-path.ts';
import { RestApiClient, type RestApiClientOptions } from './rest-api-client.ts';
import { backoffAttemptsMax } from './retries.ts';
import type { SharedChunk } from './shared-chunk.ts';

/** Options of a `BusApiClient`. */
export interface BusApiClientOptions extends RestApiClientOptions {
  /** For timeouts and the backoff of retries. */
  readonly timers: Timers;
  /** How long an API server may be silent. Default 10,000. */
  readonly timeoutMs?: Milliseconds;
  /** As the HTTP header. Default none. */
  readonly userAgent?: string;
}

/** The API for our own services: requests travel over the bus, in the name of `user` (`system:kube-scheduler`). */
export class BusApiClient extends RestApiClient {
  constructor(bus: Bus, subjects: Subjects, user: string, options: BusApiClientOptions) {
    const { timers, timeoutMs = 10_000, attemptsMax = backoffAttemptsMax, userAgent } = options;
    super(new BusApiTransport(bus, subjects.api(user), timers, timeoutMs, userAgent), timers, {
      ...options,
      attemptsMax,
    });
  }

  /**
   * Creates `first` as `create` does, and offers `others` of its namespace in the same request. Returns for each of those whether it is stored; the rest
   * is left to the caller.
   */
  *createEvents(first: Draft<Event>, others: readonly CausedEvent[]): Task<readonly boolean[]> {
    const items = others.map(({ event, cause }) => ({
      body: Buffer.from(JSON.stringify(withKind(event))),
      cause: causeText(cause),
    }));
    const path = collectionPath(Event, first.metadata.namespace ?? '') + this.writeQuery();
    const { batch } = yield* this.succeeding('POST', path, { body: withKind(first), batch: { items } });
    return batch?.stored ?? [];
  }
}

interface CausedEvent {
  readonly event: Draft<Event>;
  readonly cause: WriteCause;
}

function withKind(event: Draft<Event>): object {
  return { ...event, apiVersion: 'v1', kind: 'Event' };
}

/** More would only wait at the API server, which turns away what its queues do not hold. */
const requestsMax = 100;

/** Carries the requests of one user, whom `subject` names, over the bus. */
export class BusApiTransport implements ApiTransport {
  private readonly gate = new RequestGate(requestsMax);

  constructor(
    private readonly bus: Bus,
    private readonly subject: string,
    private readonly timers: Timers,
    private readonly timeoutMs: Milliseconds,
    private readonly userAgent = '',
  ) {}

  send(request: ApiTransportRequest, options: ApiSendOptions = {}): Promise<ApiTransportResponse> {
    return taskPromise(this.whole(request, options));
  }

  async open(request: ApiTransportRequest, options: ApiStreamOptions = {}): Promise<ApiTransportStream> {
    const chunks = streamOf<SharedChunk>(this.exchange(request, options, decodedChunk));
    const first = await chunks.next();
    if (first.done === true) throw new ApiUnreachableError(request.path, 'unknown');
    const { status, contentType, object } = first.value;
    return { status, contentType, body: bodyOf(first.value, chunks), object };
  }

  private *whole(request: ApiTransportRequest, options: ApiSendOptions): Task<ApiTransportResponse> {
    const parts: SharedChunk[] = [];
    yield* this.exchange(request, options, (data) => {
      parts.push(decodeShared(apiv1.ResponseChunk, data));
    });
    const [first] = parts;
    if (first === undefined) throw new ApiUnreachableError(request.path, 'unknown');
    const body = parts.length === 1 ? first.body : Buffer.concat(parts.map((part) => part.body));
    return { status: first.status, warnings: first.warnings, body, object: first.object, batch: first.batch };
  }

  /** Sends the request, and calls `take` with each encoded `ResponseChunk`. */
  private *exchange<Yielded = never>(
    request: ApiTransportRequest,
    options: ApiStreamOptions,
    take: (data: Uint8Array) => undefined | Generator<Yielded, void, unknown>,
  ): Generator<Yielded | Promise<unknown>, void, unknown> {
    const {
      method,
      path,
      contentType,
      accept = 'application/json',
      body,
      cause = '',
      term = '',
      traceParent = '',
      batch,
    } = request;
    const isWatch = options.silenceMaxMs !== undefined;
    const limit = isForLease(request) && !isWatch ? this.startLimit() : undefined;
    // A watch would keep its place for minutes.
    const isGated = limit === undefined && !isWatch;
    if (isGated) yield* awaited(this.gate.enter());
    try {
      const message = {
        method,
        path,
        contentType,
        accept,
        body,
        traceParent,
        cause,
        term,
        userAgent: this.userAgent,
        batch,
        takesObject: options.takesObject,
      };
      const data = encodeShared(apiv1.Request, message);
      const signal = limit?.signal ?? options.signal;
      // Also a server that has nothing to tell shows that it lives.
      const requestOptions = { timeoutMs: this.timeoutMs, signal, readsWhole: !isWatch, group: 'api', givesUp: true };
      yield* forEachOf<Uint8Array, Yielded>(this.bus.requestMany(this.subject, data, requestOptions), take);
    } catch (error) {
      throw problemOf(path, limit?.signal.aborted === true ? limit.signal.reason : error);
    } finally {
      if (isGated) this.gate.leave();
      limit?.timer.cancel();
    }
  }

  /** Whoever holds a lease has to know in time that it could not be renewed: the limit is for the whole answer. */
  private startLimit(): { readonly signal: AbortSignal; readonly timer: Timer } {
    const late = new AbortController();
    const timer = this.timers.after(this.timeoutMs, () =>
      late.abort(new RequestTimeoutError(this.subject, this.timeoutMs)),
    );
    return { signal: late.signal, timer };
  }
}

function* decodedChunk(data: Uint8Array): Generator<IteratorYieldResult<SharedChunk>, void, unknown> {
  yield { value: decodeShared(apiv1.ResponseChunk, data) };
}

async function* bodyOf(
  first: apiv1.ResponseChunk,
  rest: EagerIterator<apiv1.ResponseChunk>,
): AsyncIterable<Uint8Array> {
  try {
    yield first.body;
    for await (const { body } of rest) yield body;
  } finally {
    await rest.return?.();
  }
}

function problemOf(path: string, error: unknown): unknown {
  if (error instanceof PayloadTooLargeError) return tooLarge(`limit is ${error.sizeMax}`);
  if (!isUnanswered(error)) return error;
  return new ApiUnreachableError(path, error instanceof NoResponderError ? 'no' : 'unknown', { cause: error });
}
