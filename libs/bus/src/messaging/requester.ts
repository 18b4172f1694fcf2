import {
  AbortedError,
  type Clock,
  type EagerIterator,
  type Producer,
  runTask,
  streamOf,
  type Timers,
} from '@orrery/runtime';
import type { RequestOptions, StreamRequestOptions } from '../bus.ts';
import {
  BusClosedError,
  NoResponderError,
  NotPermittedError,
  PayloadTooLargeError,
  RemoteError,
  RequestTimeoutError,
} from '../bus-errors.ts';
import { type GroupCall, GroupRoute } from './group-route.ts';
import {
  CONTROL_CANCEL,
  DEMAND_HEADER,
  ERROR_HEADER,
  METADATA_HEADER,
  ROLL_CALL_HEADER,
  SEQUENCE_HEADER,
  WHOLE_HEADER,
} from './reply-headers.ts';
import { ReplyStream } from './reply-stream.ts';
import type { Wire, WireHeaders, WireMessage } from './wire.ts';

export const REQUEST_TIMEOUT_MS = 5_000;

const NOTHING = new Uint8Array(0);
const READS_WHOLE: WireHeaders = { [WHOLE_HEADER]: '1' };
const DEMANDS_STREAM: WireHeaders = { [DEMAND_HEADER]: '1' };
const CALLS_ROLL: WireHeaders = { [ROLL_CALL_HEADER]: '1' };

/** Whoever waits on an inbox subject. */
interface Waiter {
  readonly subject: string;
  receive(message: WireMessage): void;
  fail(error: Error): void;
  /** Of a request with a `group`. */
  routed?: { readonly route: GroupRoute; readonly call: GroupCall };
}

/** The asking side of requests: one inbox for all of them, told apart by its last token. */
export class Requester {
  private readonly waiters = new Map<string, Waiter>();
  /** By the group's name. */
  private readonly routes = new Map<string, GroupRoute>();
  private count = 0;
  private isListening = false;
  private isClosed = false;

  /** Without `clock`, the option `group` is ignored. */
  constructor(
    private readonly wire: Wire,
    private readonly timers: Timers,
    private readonly clock?: Clock,
  ) {
    wire.onRefusal((subject) => this.refuse(subject));
    wire.onReconnect(() => {
      for (const route of this.routes.values()) route.noteReconnect();
    });
  }

  request(subject: string, data: Uint8Array, options: RequestOptions = {}, headers?: WireHeaders): Promise<Uint8Array> {
    const timeoutMs = options.timeoutMs ?? REQUEST_TIMEOUT_MS;
    return new Promise((resolve, reject) => {
      /** Only where the reply is long. */
      let stream: ReplyStream | undefined;
      const finish = (): void => {
        timer.cancel();
        options.signal?.removeEventListener('abort', abort);
        this.forget(token);
      };
      const fail = (error: Error): void => {
        finish();
        stream?.fail(error);
        reject(error);
      };
      const abort = (): void => fail(new AbortedError(`request ${subject}`, { cause: options.signal?.reason }));
      const begin = (): ReplyStream => {
        timer.cancel();
        const begun = new ReplyStream(subject, timeoutMs, this.wire, this.timers);
        onlyChunk(begun).finally(finish).then(resolve, reject);
        return begun;
      };
      const receive = (message: WireMessage): void => {
        const failure = failureOf(subject, message);
        if (failure) {
          fail(failure);
        } else if (message.headers[SEQUENCE_HEADER] === undefined) {
          finish();
          resolve(message.data);
        } else {
          stream ??= begin();
          stream.receive(message);
        }
      };
      const token = this.wait({ subject, receive, fail });
      const timer = this.timers.after(timeoutMs, () => fail(new RequestTimeoutError(subject, timeoutMs)));
      if (this.isClosed) return fail(new BusClosedError());
      if (options.signal?.aborted) return abort();
      options.signal?.addEventListener('abort', abort, { once: true });
      this.send(token, data, withMetadata(headers, options), options);
    });
  }

  requestMany(subject: string, data: Uint8Array, options: StreamRequestOptions = {}): EagerIterator<Uint8Array> {
    return streamOf(this.chunks(subject, data, options));
  }

  private *chunks(subject: string, data: Uint8Array, options: StreamRequestOptions): Producer<Uint8Array> {
    if (this.isClosed) throw new BusClosedError();
    mustFit(this.wire, subject, data, options.metadata);
    const timeoutMs = options.timeoutMs ?? REQUEST_TIMEOUT_MS;
    const stream = new ReplyStream(subject, timeoutMs, this.wire, this.timers, options.demandsStream);
    const abort = (): void => stream.fail(new AbortedError(`request ${subject}`, { cause: options.signal?.reason }));
    const receive = (message: WireMessage): void => {
      const failure = failureOf(subject, message);
      if (failure) stream.fail(failure);
      else stream.receive(message);
    };
    const token = this.wait({ subject, receive, fail: (error) => stream.fail(error) });
    if (options.signal?.aborted) abort();
    options.signal?.addEventListener('abort', abort, { once: true });
    try {
      const whole = options.readsWhole === true ? READS_WHOLE : undefined;
      const headers = withMetadata(options.demandsStream ? DEMANDS_STREAM : whole, options);
      if (!options.signal?.aborted) this.send(token, data, headers, options);
      for (let value = yield* stream.next(); value; value = yield* stream.next()) yield { value };
    } finally {
      this.forget(token);
      options.signal?.removeEventListener('abort', abort);
      stream.leave();
    }
  }

  close(): void {
    this.isClosed = true;
    for (const waiter of [...this.waiters.values()]) waiter.fail(new BusClosedError());
  }

  private send(token: string, data: Uint8Array, headers: WireHeaders | undefined, options: RequestOptions): void {
    const waiter = this.waiters.get(token);
    if (!waiter) return;
    const { subject } = waiter;
    const transmit = (to: string): void => this.wire.send(to, data, this.replySubject(token), headers);
    const route = this.routeOf(options.group);
    if (route) {
      const giveUp = (waitedMs: number): void => waiter.fail(new RequestTimeoutError(subject, waitedMs));
      const call = { subject, transmit, timeoutMs: options.timeoutMs, giveUp: options.givesUp ? giveUp : undefined };
      waiter.routed = { route, call };
      route.send(waiter.routed.call);
    } else transmit(subject);
  }

  private routeOf(group: string | undefined): GroupRoute | undefined {
    const { clock, timers, routes } = this;
    if (group === undefined || clock === undefined) return undefined;
    return routes.getOrInsertComputed(
      group,
      () => new GroupRoute({ clock, timers, callRoll: this.callRoll.bind(this) }),
    );
  }

  private callRoll(subject: string, receive: (response: WireMessage | undefined) => void): () => void {
    if (this.isClosed) return () => undefined;
    const token = this.wait({ subject, receive, fail: () => this.isClosed || receive(undefined) });
    this.wire.send(subject, NOTHING, this.replySubject(token), CALLS_ROLL);
    return () => this.forget(token);
  }

  private forget(token: string): void {
    const routed = this.waiters.get(token)?.routed;
    routed?.route.end(routed.call);
    this.waiters.delete(token);
  }

  private wait(waiter: Waiter): string {
    this.listen();
    this.count += 1;
    const token = String(this.count);
    this.waiters.set(token, waiter);
    return token;
  }

  private replySubject(token: string): string {
    return `${this.wire.inbox}.r.${token}`;
  }

  private listen(): void {
    if (this.isListening || this.isClosed) return;
    this.isListening = true;
    this.wire.receive(`${this.wire.inbox}.r.*`, undefined, (message) => {
      const waiter = this.waiters.get(message.subject.slice(message.subject.lastIndexOf('.') + 1));
      if (waiter?.routed?.route.takes(waiter.routed.call, message)) return;
      if (waiter) waiter.receive(message);
      // A stream that was left before its first chunk came: only now is it known where to say so.
      else if (message.reply !== undefined) this.wire.send(message.reply, Buffer.from(CONTROL_CANCEL));
    });
  }

  private refuse(subject: string): void {
    for (const waiter of [...this.waiters.values()]) {
      if (waiter.subject === subject) waiter.fail(new NotPermittedError(subject));
    }
  }
}

/** Throws `PayloadTooLargeError` for data that does not fit into one message. */
export function mustFit({ payloadBytesMax }: Wire, subject: string, data: Uint8Array, metadata = ''): void {
  const size = data.length + metadata.length;
  if (size > payloadBytesMax) throw new PayloadTooLargeError(subject, size, payloadBytesMax);
}

function withMetadata(headers: WireHeaders | undefined, { metadata }: RequestOptions): WireHeaders | undefined {
  // Quoted, so that it may be empty.
  return metadata === undefined ? headers : { ...headers, [METADATA_HEADER]: `"${metadata.replace(/[\r\n]/g, ' ')}"` };
}

/** The reply to `request` that came as a stream: one chunk, no end. */
async function onlyChunk(stream: ReplyStream): Promise<Uint8Array> {
  try {
    return (await runTask(stream.next())) ?? NOTHING;
  } catch (error) {
    stream.leave();
    throw error;
  }
}

function failureOf(subject: string, message: WireMessage): Error | undefined {
  if (message.isNoResponders) return new NoResponderError(subject);
  const name = message.headers[ERROR_HEADER];
  return name === undefined ? undefined : new RemoteError(subject, name, Buffer.from(message.data).toString('utf8'));
}
