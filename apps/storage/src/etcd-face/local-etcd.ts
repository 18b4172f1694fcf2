import { GrpcCode, GrpcError } from '@orrery/grpc';
import { keyRange } from '@orrery/kv';
import { etcdserverpb } from '@orrery/proto/etcd';
import type { MemberRequests } from './member-requests.ts';
import { CHANGE_BYTES_MAX, KvService } from './services/kv.service.ts';
import { LeaseService } from './services/lease.service.ts';
import { requestTooLarge } from './services/method.ts';
import { rangeResponse } from './translation/answers.ts';
import type { MemberWatches } from './watch/member-watches.ts';
import { EMPTY_RESPONSE, eventOf } from './watch/watch-messages.ts';

/** With more, a watch pauses, and later reads the history. */
const UNREAD_RESPONSES_MAX = 16;

/** The part of etcd's API that an API server uses, for one in the member's own process. Nothing is encoded, and values are views that must not be changed. */
export class LocalEtcd {
  // No properties: it is part of the API server's settings, which are sent as JSON when certificates are renewed.
  readonly #closing = new AbortController();
  readonly #pending = new Set<Promise<unknown>>();
  readonly #kv: KvService;
  readonly #leases: LeaseService;
  readonly #requests: MemberRequests;
  readonly #watches: MemberWatches;

  constructor(requests: MemberRequests, watches: MemberWatches) {
    this.#requests = requests;
    this.#watches = watches;
    this.#kv = new KvService(requests);
    this.#leases = new LeaseService(requests);
  }

  get isOpen(): boolean {
    return !this.#closing.signal.aborted;
  }

  /** `path` is that of a unary gRPC method. Throws `GrpcError`. */
  async call(path: string, request: object): Promise<unknown> {
    const response = this.#dispatch(path, request);
    this.#pending.add(response);
    try {
      return await response;
    } finally {
      this.#pending.delete(response);
    }
  }

  /** Without filters, fragments and progress notifications. */
  async *watch(
    { key, rangeEnd, startRevision, prevKv }: etcdserverpb.WatchCreateRequest,
    signal: AbortSignal,
  ): AsyncGenerator<etcdserverpb.WatchResponse, void, void> {
    const unread: etcdserverpb.WatchResponse[] = [];
    let wake: (() => void) | undefined;
    const send = (response: Partial<etcdserverpb.WatchResponse>): boolean => {
      unread.push({ ...EMPTY_RESPONSE, header: this.#requests.header(this.#watches.store.revision, 0), ...response });
      wake?.();
      return unread.length < UNREAD_RESPONSES_MAX;
    };
    const watching = this.#watches.watch(
      { range: keyRange(key, rangeEnd), startRevision },
      {
        changes: ({ revision, changes }) =>
          send({
            header: this.#requests.header(revision, 0),
            events: changes.map((change) => eventOf(change, prevKv)),
          }),
        progress: () => undefined,
        compacted: (compactRevision) => send({ canceled: true, compactRevision }),
      },
    );
    send({ created: true });
    const end = AbortSignal.any([signal, this.#closing.signal]);
    end.addEventListener('abort', () => wake?.());
    try {
      while (!end.aborted) {
        if (unread.length === 0) await new Promise<void>((resolve) => (wake = resolve));
        const responses = unread.splice(0);
        yield* responses;
        if (responses.length >= UNREAD_RESPONSES_MAX) watching.resume();
      }
    } finally {
      watching.cancel();
    }
  }

  /** Ends the watches, and resolves when every call has its response: no write has an unknown outcome. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled(this.#pending);
  }

  #dispatch(path: string, request: object): Promise<unknown> {
    switch (path) {
      case '/etcdserverpb.KV/Txn':
        if (isTooLarge(request as etcdserverpb.TxnRequest)) throw requestTooLarge();
        return this.#kv.txn(request as etcdserverpb.TxnRequest);
      case '/etcdserverpb.KV/Range':
        return this.#kv
          .range(request as etcdserverpb.RangeRequest)
          .then(({ range, header }) => rangeResponse(range, header));
      case '/etcdserverpb.KV/Put':
        return this.#kv.put(request as etcdserverpb.PutRequest);
      case '/etcdserverpb.KV/Compact':
        return this.#kv.compact(request as etcdserverpb.CompactionRequest);
      case '/etcdserverpb.Lease/LeaseGrant':
        return this.#leases.grant(request as etcdserverpb.LeaseGrantRequest);
      default:
        throw new GrpcError(GrpcCode.unimplemented, `unknown method ${path}`);
    }
  }
}

/** The limit is on the encoded request, which is only made where the values come near it. */
function isTooLarge(txn: etcdserverpb.TxnRequest): boolean {
  const valueBytes = txn.success.reduce(
    (sum, { request }) => sum + (request?.$case === 'requestPut' ? request.value.value.length : 0),
    0,
  );
  return valueBytes > CHANGE_BYTES_MAX / 2 && etcdserverpb.TxnRequest.encode(txn).finish().length > CHANGE_BYTES_MAX;
}
