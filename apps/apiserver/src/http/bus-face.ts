import { tooLarge } from '@orrery/api';
import type { Bus, Message, Subjects, Subscription } from '@orrery/bus';
import { causeHeader, type SharedChunk, type SharedRequest, termHeader } from '@orrery/client';
import { apiv1, decodeShared, encodeMessage, shareMessage } from '@orrery/proto';
import { awaited, forEachOf, type Producer, streamOf, type Task } from '@orrery/runtime';
import type { RequestPipeline } from '../pipeline/request-pipeline.ts';
import { type ApiRequest, bodyBytesMax } from './api-request.ts';
import { type ApiResponse, bodyChunks, bodyLength, jsonMediaType } from './api-response.ts';
import { errorResponse } from './error-response.ts';

const queue = 'apiserver';
/** As many as come: flow control decides which of them wait, and lets leases pass the others. */
const concurrencyMax = 16_384;
/** Controllers send hundreds of requests at once, and an HTTPS client's write needs several turns of the event loop. */
const timeSliceMs = 2;
const nothing = new Uint8Array(0);
/** A body up to this size is one message. */
const wholeBytesMax = 256 * 1024;

/** Takes requests from the bus: the same pipeline, the user from the subject. */
export class BusFace {
  private subscription: Subscription | undefined;
  /** Ends watches, which would go on for minutes; other requests are answered before the face has stopped. */
  private stopping = new AbortController();

  constructor(
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly pipeline: Pick<RequestPipeline, 'handle'>,
    private readonly sharesObjects = false,
    /** While it is false, clients prefer the other API servers. */
    private readonly isWell = () => true,
  ) {}

  async start(): Promise<void> {
    this.stopping = new AbortController();
    this.subscription = await this.bus.serveMany(
      this.subjects.apiOfAll(),
      (message, signal) => streamOf(this.answer(message, signal)),
      { queue, concurrencyMax, timeSliceMs, isWell: this.isWell },
    );
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.subscription?.stop();
    this.subscription = undefined;
  }

  private *answer(message: Message, signal: AbortSignal): Producer<Uint8Array> {
    const decoded: SharedRequest = this.sharesObjects
      ? decodeShared(apiv1.Request, message.data)
      : apiv1.Request.decode(message.data);
    const asked = requestOf(decoded, this.subjects.apiUser(message.subject), signal);
    const isWatch = asked.query.has('watch');
    const request = isWatch ? { ...asked, signal: AbortSignal.any([signal, this.stopping.signal]) } : asked;
    const response = yield* this.responseTo(request);
    if (response.isLost) return;
    const object = response.contentType === jsonMediaType ? (response.object ?? response.sharedList?.()) : undefined;
    const body = object && decoded.takesObject ? nothing : response.body;
    const pieces = body instanceof Uint8Array ? [body] : body;
    if (!(Symbol.asyncIterator in pieces) && (bodyLength(pieces) ?? 0) <= wholeBytesMax) {
      yield { value: this.firstChunk(response, object, body === nothing ? nothing : Buffer.concat([...pieces])) };
      return;
    }
    // By itself: a watch's first event may take long, and the bus copies a large message, which loses its object.
    yield { value: this.firstChunk(response, object, nothing) };
    yield* forEachOf(bodyChunks(body), laterChunk);
  }

  /** The limit of bodies is that of the HTTPS face. */
  private *responseTo(request: ApiRequest): Task<ApiResponse> {
    if (request.body.length > bodyBytesMax) return errorResponse(tooLarge(`limit is ${bodyBytesMax}`));
    return yield* awaited(this.pipeline.handle(request));
  }

  private firstChunk(response: ApiResponse, object: object | undefined, body: Uint8Array): Uint8Array {
    const { status, contentType, warnings = [], batch } = response;
    const chunk: SharedChunk = { status, contentType, body, warnings: [...warnings], batch, object };
    const bytes = encodeMessage(apiv1.ResponseChunk, chunk);
    return this.sharesObjects ? shareMessage(bytes, chunk) : bytes;
  }
}

function* laterChunk(body: Uint8Array): Producer<Uint8Array> {
  yield { value: encodeMessage(apiv1.ResponseChunk, { status: 0, contentType: '', body, warnings: [] }) };
}

function requestOf(request: apiv1.Request, user: string, signal: AbortSignal): ApiRequest {
  const at = request.path.indexOf('?');
  const headers: Readonly<Record<string, string>> = {
    'content-type': request.contentType,
    accept: request.accept,
    traceparent: request.traceParent,
    'user-agent': request.userAgent,
    [causeHeader]: request.cause,
    [termHeader]: request.term,
  };
  return {
    method: request.method,
    path: at < 0 ? request.path : request.path.slice(0, at),
    query: new URLSearchParams(at < 0 ? '' : request.path.slice(at + 1)),
    header: (name) => headers[name] || undefined,
    body: request.body,
    credentials: { busUser: user },
    signal,
    batch: request.batch,
  };
}
