import { tooLarge } from '@orrery/api';
import type { Bus, Message, Subjects, Subscription } from '@orrery/bus';
import { causeHeader } from '@orrery/client';
import { apiv1, encodeMessage } from '@orrery/proto';
import type { RequestPipeline } from '../pipeline/request-pipeline.ts';
import { type ApiRequest, bodyBytesMax } from './api-request.ts';
import { type ApiResponse, bodyChunks, bodyLength } from './api-response.ts';
import { errorResponse } from './error-response.ts';

const queue = 'apiserver';
/** As many as come: flow control decides which of them wait, and lets leases pass the others. */
const concurrencyMax = 16_384;
const nothing = new Uint8Array(0);
/** A body up to this size is one message. */
const wholeBytesMax = 256 * 1024;
/** What stands before the body in a message: field 3, bytes. */
const bodyTag = (3 << 3) | 2;

/** Takes requests from the bus: the same pipeline, the user from the subject. */
export class BusFace {
  private subscription: Subscription | undefined;
  /** Ends watches, which would go on for minutes; other requests are answered before the face has stopped. */
  private stopping = new AbortController();

  constructor(
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly pipeline: Pick<RequestPipeline, 'handle'>,
  ) {}

  async start(): Promise<void> {
    this.stopping = new AbortController();
    this.subscription = await this.bus.serveMany(
      this.subjects.apiOfAll(),
      (message, signal) => this.answer(message, signal),
      { queue, concurrencyMax },
    );
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.subscription?.stop();
    this.subscription = undefined;
  }

  private async *answer(message: Message, signal: AbortSignal): AsyncIterable<Uint8Array> {
    const asked = requestOf(apiv1.Request.decode(message.data), this.subjects.apiUser(message.subject), signal);
    const isWatch = asked.query.has('watch');
    const request = isWatch ? { ...asked, signal: AbortSignal.any([signal, this.stopping.signal]) } : asked;
    const { status, contentType, body, warnings = [] } = await this.responseTo(request);
    const pieces = body instanceof Uint8Array ? [body] : body;
    if (!(Symbol.asyncIterator in pieces) && (bodyLength(pieces) ?? 0) <= wholeBytesMax) {
      yield encodedWhole({ status, contentType, warnings: [...warnings] }, pieces);
      return;
    }
    let first = true;
    if (isWatch) {
      // The client may have to wait long for an event, and not for the news that it watches.
      yield encoded({ status, contentType, body: nothing, warnings: [...warnings] });
      first = false;
    }
    for await (const chunk of bodyChunks(body)) {
      yield encoded(first ? { status, contentType, body: chunk, warnings: [...warnings] } : { body: chunk });
      first = false;
    }
    if (first) yield encoded({ status, contentType, body: nothing, warnings: [...warnings] });
  }

  /** The limit of bodies is that of the HTTPS face. */
  private async responseTo(request: ApiRequest): Promise<ApiResponse> {
    if (request.body.length > bodyBytesMax) return errorResponse(tooLarge(`limit is ${bodyBytesMax}`));
    return this.pipeline.handle(request);
  }
}

function encoded(chunk: Partial<apiv1.ResponseChunk>): Uint8Array {
  return encodeMessage(apiv1.ResponseChunk, apiv1.ResponseChunk.fromPartial(chunk));
}

/** One message with all of the body: its pieces are written where they belong, since a buffer to join them in costs more than their copy. */
function encodedWhole(head: Partial<apiv1.ResponseChunk>, pieces: readonly Uint8Array[]): Uint8Array {
  const withPieces: Pick<typeof apiv1.ResponseChunk, 'encode'> = {
    encode(message, writer) {
      const written = apiv1.ResponseChunk.encode(message, writer);
      written.uint32(bodyTag).uint32(bodyLength(pieces) ?? 0);
      for (const piece of pieces) written.raw(piece);
      return written;
    },
  };
  return encodeMessage(withPieces, apiv1.ResponseChunk.fromPartial(head));
}

function requestOf(request: apiv1.Request, user: string, signal: AbortSignal): ApiRequest {
  const at = request.path.indexOf('?');
  const headers: Readonly<Record<string, string>> = {
    'content-type': request.contentType,
    accept: request.accept,
    traceparent: request.traceParent,
    'user-agent': request.userAgent,
    [causeHeader]: request.cause,
  };
  return {
    method: request.method,
    path: at < 0 ? request.path : request.path.slice(0, at),
    query: new URLSearchParams(at < 0 ? '' : request.path.slice(at + 1)),
    header: (name) => headers[name] || undefined,
    body: request.body,
    credentials: { busUser: user },
    signal,
  };
}
