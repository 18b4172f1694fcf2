import { expired } from '@orrery/api/objects';
import { type LogEntry, LogExpiredError, StreamBrokenError } from '@orrery/bus';
import {
  type ApiStreamOptions,
  type ApiTransportRequest,
  type ApiTransportStream,
  ApiUnreachableError,
  wholeAnswer,
} from '@orrery/client';
import type { ServiceContext } from '../service.ts';
import { type ActiveFaults, delayOf } from './active-faults.ts';
import { injectedError, requestOf } from './api-faults.ts';
import { type BusFaults, firstOf, unheard } from './bus-faults.ts';
import { FaultyFollower } from './faulty-follower.ts';
import { selectsRequest } from './request-filter.ts';

/** What faults do to a worker's requests, which use HTTPS: the same as to those on the bus. */
export class HttpsFaults {
  constructor(
    private readonly faults: ActiveFaults,
    private readonly bus: BusFaults,
    private readonly plain: ServiceContext,
  ) {}

  async open(
    { method, path }: ApiTransportRequest,
    send: (options: ApiStreamOptions) => Promise<ApiTransportStream>,
    options: ApiStreamOptions = {},
  ): Promise<ApiTransportStream> {
    const { faults } = this;
    const request = requestOf(method, path);
    const { signal } = options;
    const pass = (way: 'inbound' | 'outbound') =>
      this.bus.pass(way, this.plain.subjects.api('https'), { signal }).catch((cause: unknown) => {
        throw new ApiUnreachableError(path, 'unknown', { cause });
      });
    const copies = await pass('outbound');
    const status = injectedError(faults, request)?.status;
    if (status) return { status: status.code ?? 500, body: lineOf(status) };
    const response = await send(options);
    if (copies > 1 && method !== 'GET') unheard(send({}).then(wholeAnswer));
    await faults.wait(delayOf(faults.striking('api-late', (fault) => selectsRequest(fault, request))));
    await pass('inbound').catch((error: unknown) => {
      unheard(firstOf(response.body));
      throw error;
    });
    return response;
  }

  /** Takes over the body of a watch at `first`, which begins an event. Its pieces fare as the entries of the registry log do. */
  async *watch(
    path: string,
    first: Uint8Array,
    rest: AsyncIterator<Uint8Array>,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const subject = this.plain.subjects.registry({ ...requestOf('GET', path), route: '' });
    const entryOf = (result: IteratorResult<Uint8Array>): IteratorResult<LogEntry> =>
      result.done ? result : { value: { subject, position: 0, data: result.value } };
    const entries = { next: () => rest.next().then(entryOf) };
    const follower = new FaultyFollower(this.faults, this.plain.host.clock, entries, signal, entryOf({ value: first }));
    let isBetweenEvents = true;
    try {
      for await (const { data } of { [Symbol.asyncIterator]: () => follower }) {
        yield data;
        isBetweenEvents = data.at(-1) === 0x0a;
      }
    } catch (cause) {
      if (!(cause instanceof LogExpiredError || cause instanceof StreamBrokenError)) throw cause;
      if (cause instanceof StreamBrokenError || !isBetweenEvents)
        throw new ApiUnreachableError(path, 'unknown', { cause });
      yield* lineOf({ type: 'ERROR', object: expired('a fault lets this watch expire').status });
    }
  }
}

async function* lineOf(value: object): AsyncGenerator<Uint8Array> {
  yield Buffer.from(`${JSON.stringify(value)}\n`);
}
