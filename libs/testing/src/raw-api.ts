import type { Bus, Subjects } from '@orrery/bus';
import { apiv1 } from '@orrery/proto';
import { checkOptions, rule } from '@orrery/runtime';

/** As a client reads it. */
export interface RawAnswer {
  /** The HTTP status code. */
  readonly status: number;
  /** The body's media type. */
  readonly contentType: string;
  /** The texts of the `Warning` headers. */
  readonly warnings: readonly string[];
  /** The body, unparsed. */
  readonly text: string;
  /** Parsed where the answer is JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: tests look into answers of every kind
  readonly body: any;
}

/** Options of a request through `cluster.raw`. */
export interface RawRequestOptions {
  /** Who asks. Default `system:admin`. */
  readonly user?: string;
  /** Default `application/json`. */
  readonly contentType?: string;
  /** Default `application/json`. */
  readonly accept?: string;
}

/** Lets time pass until `work` is done. */
export type Settle = <R>(work: Promise<R>) => Promise<R>;

/** How long each next part of an answer may take. */
const timeoutMs = 60_000;

/** Requests to the API as they are, with the answer's status: for tests of the API itself. Over the bus, hence in virtual time as well. */
export class RawApi {
  constructor(
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly settle: Settle,
  ) {}

  /** Sends a GET. An error status does not reject. */
  get(path: string, options?: RawRequestOptions): Promise<RawAnswer> {
    return this.request('GET', path, undefined, options);
  }

  /** Sends a POST. An error status does not reject. */
  post(path: string, body: unknown, options?: RawRequestOptions): Promise<RawAnswer> {
    return this.request('POST', path, body, options);
  }

  /** A body that is neither text nor bytes is sent as JSON. */
  async request(method: string, path: string, body?: unknown, options: RawRequestOptions = {}): Promise<RawAnswer> {
    checkOptions('cluster.raw', options, { user: rule.string, contentType: rule.string, accept: rule.string });
    return this.settle(this.send(method, path, body, options));
  }

  private async send(method: string, path: string, body: unknown, options: RawRequestOptions): Promise<RawAnswer> {
    const { user = 'system:admin', contentType = 'application/json', accept = 'application/json' } = options;
    const request = { method, path, contentType, accept, body: bytesOf(body) };
    const data = apiv1.Request.encode(apiv1.Request.fromPartial(request)).finish();
    const chunks: apiv1.ResponseChunk[] = [];
    for await (const chunk of this.bus.requestMany(this.subjects.api(user), data, { timeoutMs })) {
      chunks.push(apiv1.ResponseChunk.decode(chunk));
    }
    return answerOf(chunks);
  }
}

function answerOf(chunks: readonly apiv1.ResponseChunk[]): RawAnswer {
  const { status = 0, contentType = '', warnings = [] } = chunks[0] ?? {};
  const text = Buffer.concat(chunks.map(({ body }) => body)).toString('utf8');
  const isJson = contentType.startsWith('application/json') && text !== '';
  return { status, contentType, warnings, text, body: isJson ? JSON.parse(text) : undefined };
}

function bytesOf(body: unknown): Buffer {
  if (body instanceof Uint8Array) return Buffer.from(body);
  return Buffer.from(body === undefined ? '' : typeof body === 'string' ? body : JSON.stringify(body));
}
