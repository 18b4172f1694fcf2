import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import { constants, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { type Duplex, pipeline, type Readable } from 'node:stream';
import type { Host, Milliseconds, Timer } from '@orrery/runtime';
import type { Endpoint, Pool } from '../references/endpoint-pools.ts';
import { answerHeaders, type Onward, type OwnAnswer } from '../routing/decide.ts';
import { endToEnd, type Headers, withLengthLast } from '../routing/headers.ts';
import type { BackendConnections } from './backend-connections.driver.ts';
import type { Answer, Call } from './call.ts';
import type { Outliers } from './outliers.ts';

export type Request = IncomingMessage | Http2ServerRequest;
export type Response = ServerResponse | Http2ServerResponse;

interface Client {
  readonly request: Request;
  readonly response: Response;
  /** The connection of a request that asks for another protocol. */
  readonly upgrading: Duplex | undefined;
  /** It sends its body only after `100 Continue`. */
  readonly expectsContinue: boolean;
}

const attemptsMax = 3;
/** An endpoint that has not responded for this long is probed: a kept connection to a dead host gives no error. */
const doubtTime: Milliseconds = 500;
const idempotent = new Set(['GET', 'HEAD', 'OPTIONS', 'PUT', 'DELETE']);
const grpcType = /^application\/grpc($|[+;])/;

/** The way of one request to an endpoint, and of its answer back. */
export class Exchange {
  private readonly body: Readable | undefined;
  /** The attempt that counts; `undefined` when the exchange is over. */
  private call: Call | undefined;
  private giveUp: (() => void) | undefined;
  private attempts = 0;
  /** Of the response's body, which is paused while the client is behind. */
  private flow: Answer['body'];
  private isPaused = false;
  /** Runs while an attempt has no response. */
  private doubt: { readonly timer: Timer; readonly endpoint: Endpoint } | undefined;

  constructor(
    private readonly client: Client,
    private readonly onward: Onward,
    private readonly connections: BackendConnections,
    private readonly host: Host,
    private readonly outliers?: Outliers,
  ) {
    this.body = hasBody(client.request) ? client.request : undefined;
  }

  /** `turn` chooses the first endpoint to try. Default: the pool's next one. */
  start(pool: Pool | undefined, turn?: number): void {
    const { response, upgrading } = this.client;
    const { timeout } = this.onward.route;
    const timer =
      timeout && !upgrading
        ? this.host.timers.after(timeout, () => this.fail(504, 'the endpoint has not answered in time'))
        : undefined;
    response.on('close', () => {
      timer?.cancel();
      this.end();
    });
    // A reset stream of HTTP/2 goes on to end as a whole one does.
    this.body?.on('aborted', () => this.end());
    if (pool?.isClosed) this.fail(502, "no NetworkPolicy allows the ingress controller to reach the service's pods");
    else if (!pool?.endpoints.length) this.fail(503, 'the service has no ready endpoint');
    else this.attempt(pool, turn ?? pool.turn++);
  }

  private attempt(pool: Pool, turn: number): void {
    const { request, response, upgrading, expectsContinue } = this.client;
    const { method, target } = this.onward;
    const waits = expectsContinue && this.body !== undefined;
    const headers = waits ? { ...this.onward.headers, expect: '100-continue' } : this.onward.headers;
    const endpoints = this.outliers?.usable(pool) ?? pool.endpoints;
    const endpoint = endpoints[turn % endpoints.length];
    if (!endpoint) return;
    // After an upgrade to h2c, further requests would pass by all routes.
    const upgrade = upgrading && !/h2c/i.test(String(request.headers.upgrade)) ? request.headers.upgrade : undefined;
    const call: Call = {
      method,
      target,
      headers: upgrade ? { ...headers, connection: 'Upgrade', upgrade } : headers,
      body: this.body,
      onContinue: waits ? () => response.headersSent || response.writeContinue() : undefined,
      onAnswer: (received) => this.guarded(() => this.pass(received)),
      onData: (chunk) => this.call === call && this.passData(chunk),
      onEnd: (trailers) => this.call === call && this.guarded(() => this.finish(trailers)),
      onUpgrade: (received, socket) => this.tunnel(received, socket, upgrade ? upgrading : undefined),
      onFailure: (error, isSent) => {
        if (this.call !== call) return;
        const mayRepeat = !isSent || this.isRepeatable;
        this.endDoubt('silent');
        this.host.logger.debug('an endpoint has failed', { ...endpoint, error });
        if (mayRepeat && this.attempts < attemptsMax) this.attempt(pool, turn + 1);
        else this.fail(502, 'the endpoint does not answer');
      },
    };
    const isHttp2 = !upgrade && (pool.speaksHttp2 || grpcType.test(request.headers['content-type'] ?? ''));
    this.attempts += 1;
    this.call = call;
    this.beginDoubt(call, pool, endpoint);
    this.guarded(() => {
      this.giveUp = isHttp2 ? this.connections.http2(endpoint, call) : this.connections.http1(endpoint, call);
    });
  }

  private get isRepeatable(): boolean {
    return !this.body && idempotent.has(this.onward.method) && !this.client.response.headersSent;
  }

  /** A request is only taken from an unreachable endpoint where another one can have it: the first may merely have a full backlog. */
  private beginDoubt(call: Call, pool: Pool, endpoint: Endpoint): void {
    const { outliers } = this;
    if (!outliers || pool.endpoints.length < 2) return;
    const timer = this.host.timers.every(doubtTime, async () => {
      if (!(await outliers.check(endpoint)) || this.doubt?.timer !== timer) return;
      if (!this.isRepeatable || this.attempts >= attemptsMax || outliers.usable(pool).includes(endpoint)) return;
      this.giveUp?.();
      call.onFailure(new Error('the endpoint is unreachable'), true);
    });
    this.doubt = { timer, endpoint };
  }

  private endDoubt(outcome: 'responded' | 'silent'): void {
    if (!this.doubt) return;
    this.doubt.timer.cancel();
    if (outcome === 'silent') void this.outliers?.check(this.doubt.endpoint);
    this.doubt = undefined;
  }

  private pass({ status, headers: received, body }: Answer): void {
    this.endDoubt('responded');
    const { response } = this.client;
    const headers = answerHeaders(received, this.onward);
    if (!body && 'stream' in response) {
      response.stream.respond({ ...headers, ':status': status }, { endStream: true });
      return;
    }
    const out = response as ServerResponse;
    out.writeHead(status, withLengthLast(headers));
    if (!body) out.end();
    // The first part of a stream of events may be long in coming. `flushHeaders` would encode the head as UTF-8.
    else if (headers['content-length'] === undefined && !('stream' in response)) out.write('', 'latin1');
    this.flow = body;
  }

  private passData(chunk: Buffer): void {
    const out = this.client.response as ServerResponse;
    if (out.write(chunk) || this.isPaused) return;
    this.isPaused = true;
    this.flow?.pause();
    out.once('drain', () => {
      this.isPaused = false;
      this.flow?.resume();
    });
  }

  private finish(trailers: Headers | undefined): void {
    if (!trailers) throw new Error('the answer was cut off');
    this.call = undefined;
    this.client.response.addTrailers(endToEnd(trailers));
    this.client.response.end();
  }

  private tunnel(received: Headers, endpoint: Duplex, client: Duplex | undefined): void {
    this.endDoubt('responded');
    if (!client) {
      endpoint.destroy();
      this.fail(502, 'the endpoint has changed the protocol unasked');
      return;
    }
    const headers = { ...answerHeaders(received, this.onward), connection: 'Upgrade', upgrade: received.upgrade };
    const lines = Object.entries(headers).flatMap(([name, values]) =>
      [values].flat().map((value) => `${name}: ${value}\r\n`),
    );
    // For the metrics: the response is written past it.
    this.client.response.statusCode = 101;
    client.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1');
    pipeline(client, endpoint, client, () => closeAfterWrites(client));
  }

  /** Node throws at a message that one version of HTTP allows and the other does not. That must end the request only. */
  private guarded(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.host.logger.debug('a message cannot be passed on', { error });
      this.fail(502, 'the message cannot be passed on');
    }
  }

  private fail(status: number, text: string): void {
    this.end();
    answer(this.client.response, { status, text });
  }

  private end(): void {
    this.endDoubt('silent');
    this.call = undefined;
    this.giveUp?.();
    // The rest of an upload would block the client's next request.
    this.body?.unpipe().resume();
  }
}

/** Where an answer has begun already, it is broken off, so that the client does not take it for whole. */
export function answer(response: Response, { status, text, headers }: OwnAnswer): void {
  try {
    for (const name of response.getHeaderNames()) response.removeHeader(name);
    // A `writeHead` that has failed leaves its own.
    if (!('stream' in response)) response.statusMessage = STATUS_CODES[status] ?? '';
    // With a string, Node would encode the head as UTF-8 too.
    const body = Buffer.from(`${text}\n`);
    (response as ServerResponse).writeHead(status, { 'content-type': 'text/plain', ...headers }).end(body);
  } catch {
    if ('stream' in response) response.stream.close(constants.NGHTTP2_INTERNAL_ERROR);
    else response.destroy();
  }
}

/** `destroySoon`, which only sockets have: what the event `upgrade` passes need not be one. */
export function closeAfterWrites(stream: Duplex): void {
  stream.end(() => stream.destroy());
}

function hasBody(request: Request): boolean {
  if ('stream' in request) return !request.stream.endAfterHeaders;
  return request.headers['transfer-encoding'] !== undefined || Number(request.headers['content-length']) > 0;
}
