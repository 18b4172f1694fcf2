import { awaited, type Clock, forEachOf, type Logger, type Task, type Timers } from '@orrery/runtime';
import type { Message, RequestHandler, ServeOptions, StreamHandler, Subscription } from '../bus.ts';
import { ConcurrencyGate } from './concurrency-gate.ts';
import { everyMember, groupSubject, memberSubject } from './member-subjects.ts';
import {
  DEMAND_HEADER,
  ERROR_HEADER,
  METADATA_HEADER,
  RECONNECTS_HEADER,
  ROLL_CALL_HEADER,
  UNWELL_HEADER,
  WHOLE_HEADER,
} from './reply-headers.ts';
import { PART_BYTES_MAX } from './reply-parts.ts';
import { StreamedReply } from './streamed-reply.ts';
import { TimeSlicer } from './time-slicer.ts';
import type { Wire, WireMessage } from './wire.ts';

const CONCURRENCY_MAX = 1_024;
const WAITING_MAX = 65_536;
/** Of an error, whose name travels in a header. */
const NAME_LENGTH_MAX = 256;

/** The answering side of requests. */
export class Responder {
  private readonly streams = new Set<StreamedReply>();
  private streamCount = 0;
  private reconnects = 0;

  constructor(
    private readonly wire: Wire,
    private readonly timers: Timers,
    private readonly logger: Logger,
    /** Without it, the options `isWell` and `timeSliceMs` are ignored. */
    private readonly clock?: Pick<Clock, 'monotonic'>,
  ) {
    wire.onReconnect(() => {
      this.reconnects += 1;
    });
  }

  serve(subject: string, handler: RequestHandler, options: ServeOptions = {}): Subscription {
    return this.serveWith(subject, options, ({ subject, data }, reply) =>
      this.answer({ subject, data }, reply, handler),
    );
  }

  serveMany(subject: string, handler: StreamHandler, options: ServeOptions = {}): Subscription {
    if (options.streamsOnDemand)
      return this.serveWith(subject, options, (message, reply) => this.streamOnDemand(message, reply, handler));
    return this.serveWith(subject, options, ({ subject, data, headers }, reply) =>
      this.stream({ subject, data }, reply, headers[WHOLE_HEADER] !== undefined, handler),
    );
  }

  /** Tells all running streams that nobody listens any more. */
  close(): void {
    for (const stream of this.streams) stream.cancel();
  }

  private serveWith(
    subject: string,
    options: ServeOptions,
    work: (message: WireMessage, reply: string) => Task<void>,
  ): Subscription {
    const { queue, isWell, timeSliceMs } = options;
    const slicer = timeSliceMs && this.clock ? new TimeSlicer(timeSliceMs, this.clock, this.timers) : undefined;
    const gate = new ConcurrencyGate(options.concurrencyMax ?? CONCURRENCY_MAX, WAITING_MAX, slicer);
    const take = (message: WireMessage): void => {
      const { reply } = message;
      // Any other reply subject would let a requester publish with the responder's permissions.
      if (!reply?.startsWith('_INBOX.')) return;
      try {
        if (isWell && message.headers[ROLL_CALL_HEADER] !== undefined) void this.answerRollCall(reply, isWell);
        else gate.run(() => work(message, reply));
      } catch (error) {
        this.sendError(reply, error);
      }
    };
    const takeAsMember = (message: WireMessage) => take({ ...message, subject: groupSubject(message.subject) });
    const names = isWell && this.clock ? [this.member, everyMember] : [];
    const subscriptions = [
      this.wire.receive(subject, queue, take),
      ...names.map((name) => this.wire.receive(memberSubject(subject, name), undefined, takeAsMember)),
    ];
    return {
      stop: async () => {
        for (const subscription of subscriptions) subscription.stop();
        await gate.drained();
      },
    };
  }

  /** The ID of this connection. */
  private get member(): string {
    return this.wire.inbox.slice(this.wire.inbox.lastIndexOf('.') + 1);
  }

  /** Past the gate, because a backlog is no sickness. */
  private async answerRollCall(reply: string, isWell: () => boolean | Promise<boolean>): Promise<void> {
    try {
      const unwell = (await isWell()) ? undefined : { [UNWELL_HEADER]: '1' };
      const headers = this.reconnects === 0 ? unwell : { ...unwell, [RECONNECTS_HEADER]: String(this.reconnects) };
      this.wire.send(reply, Buffer.from(this.member), undefined, headers);
    } catch (error) {
      this.logger.debug('roll call not answered', { error });
    }
  }

  private *streamOnDemand({ subject, data, headers }: WireMessage, reply: string, handler: StreamHandler): Task<void> {
    const demandsStream = headers[DEMAND_HEADER] !== undefined;
    const message = { subject, data, demandsStream, metadata: headers[METADATA_HEADER]?.slice(1, -1) };
    if (demandsStream) return yield* this.stream(message, reply, false, handler);
    yield* this.answer(message, reply, async () => {
      for await (const chunk of handler(message, new AbortController().signal)) return chunk;
      throw new Error(`the handler of ${subject} returned no reply`);
    });
  }

  private *answer(message: Message, reply: string, handler: RequestHandler): Task<void> {
    let stream: StreamedReply | undefined;
    try {
      const data = yield* awaited(handler(message));
      if (data.length <= PART_BYTES_MAX) return this.wire.send(reply, data);
      stream = this.open(reply, false);
      yield* stream.send(data);
    } catch (error) {
      this.logger.debug('request failed', { subject: message.subject, error });
      this.sendError(reply, error);
    } finally {
      if (stream) this.finish(stream);
    }
  }

  private *stream(message: Message, reply: string, isWhole: boolean, handler: StreamHandler): Task<void> {
    const stream = this.open(reply, isWhole);
    try {
      stream.accept();
      yield* forEachOf(handler(message, stream.signal), (chunk) => sendOrStop(stream, chunk));
      stream.end();
    } catch (error) {
      this.logger.debug('stream failed', { subject: message.subject, error });
      if (!stream.signal.aborted) this.sendError(reply, error);
    } finally {
      this.finish(stream);
    }
  }

  /** A new stream, which the requester controls until `finish`. */
  private open(reply: string, isWhole: boolean): StreamedReply {
    this.streamCount += 1;
    const control = `${this.wire.inbox}.c.${this.streamCount}`;
    const stream = new StreamedReply(this.wire, this.timers, reply, control, isWhole);
    this.streams.add(stream);
    return stream;
  }

  private finish(stream: StreamedReply): void {
    stream.close();
    this.streams.delete(stream);
  }

  private sendError(reply: string, error: unknown): void {
    const { name, message } = namedError(error);
    const data = Buffer.from(message).subarray(0, this.wire.payloadBytesMax);
    this.wire.send(reply, data, undefined, { [ERROR_HEADER]: name.replace(/\s/g, ' ').slice(0, NAME_LENGTH_MAX) });
  }
}

function* sendOrStop(stream: StreamedReply, chunk: Uint8Array): Task<'stop' | undefined> {
  return (yield* stream.send(chunk)) ? undefined : 'stop';
}

/** Not `instanceof`: an error may come from another realm. */
function namedError(error: unknown): { name: string; message: string } {
  if (typeof error === 'object' && error !== null && 'name' in error && 'message' in error) {
    return { name: String(error.name), message: String(error.message) };
  }
  return { name: 'Error', message: String(error) };
}
