import type { Bus, Subjects, Subscription } from '@orrery/bus';
import { sharedMessage, shareMessage, storagev1 } from '@orrery/proto';
import { type Clock, runTask, type SpanRecorder, type Task } from '@orrery/runtime';
import type { RequestExecutor } from '../request-executor/request-executor.ts';
import { holdsKeys } from '../state-machine/answered-requests.ts';
import { decodeStorageRequest } from '../state-machine/put-request.ts';
import { encodeResponse } from './encode-response.ts';

export interface KeyValueServiceParts {
  readonly member: string;
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly executor: RequestExecutor;
  readonly spans?: SpanRecorder | undefined;
  readonly clock: Clock;
  /** Called for each request, before its reply is sent. */
  served(served: ServedRequest): void;
}

export interface ServedRequest {
  readonly request: storagev1.Request;
  readonly response: storagev1.Response;
  readonly requestBytes: number;
  readonly responseBytes: number;
  readonly seconds: number;
}

const CONCURRENCY_MAX = 8_192;
/** Of keys and values in one response. */
const rangeBytesMax = 4 * 1024 * 1024;

/** Answers key-value requests on the bus: any member's on the subject that all share, this member's on its own. */
export class KeyValueService {
  readonly #subscriptions: Subscription[] = [];

  constructor(private readonly parts: KeyValueServiceParts) {}

  async start(): Promise<void> {
    const { bus, subjects, member } = this.parts;
    const concurrencyMax = CONCURRENCY_MAX;
    const own = await bus.serve(subjects.kvMember(member), ({ data }) => runTask(this.#serve(data, false)), {
      concurrencyMax,
    });
    this.#subscriptions.push(own);
  }

  /** Takes a share of the requests for any member. */
  async joinQueue(): Promise<void> {
    const { bus, subjects } = this.parts;
    const shared = { queue: 'kv', concurrencyMax: CONCURRENCY_MAX };
    this.#subscriptions.push(await bus.serve(subjects.kv(), ({ data }) => runTask(this.#serve(data, true)), shared));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#subscriptions.splice(0).map((subscription) => subscription.stop()));
  }

  /** `mayForward`: false for what another member has forwarded, so that no request goes in circles. */
  *#serve(data: Uint8Array, mayForward: boolean): Task<Uint8Array> {
    const { clock, served } = this.parts;
    const startedAt = clock.monotonic();
    const shared = sharedMessage<storagev1.Request>(data);
    const request = shared ?? decodeStorageRequest(data);
    const { traceParent, operation } = request;
    const span =
      traceParent === undefined
        ? undefined
        : this.parts.spans?.start({ traceParent }, () => ({
            name: operation?.$case ?? '',
            kind: 'server',
            attributes: { 'orrery.storage.forwarded': !mayForward },
          }));
    const response = yield* this.parts.executor.executing(request, { mayForward, encoded: data, rangeBytesMax });
    span?.end(response.result?.$case === 'error' ? storagev1.Error_Code[response.result.value.code] : undefined);
    const reply = encodeResponse(response);
    const seconds = (clock.monotonic() - startedAt) / 1000;
    served({ request, response, requestBytes: data.length, responseBytes: reply.length, seconds });
    // Not with values, which are views of the store's slabs.
    return shared && response.result?.$case === 'txn' && !holdsKeys(response.result)
      ? shareMessage(reply, response)
      : reply;
  }
}
