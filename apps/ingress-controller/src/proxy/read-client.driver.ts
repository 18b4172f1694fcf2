import type { Socket } from 'node:net';
import { BoundedMap, type Milliseconds } from '@orrery/runtime';
import { Agent, type Dispatcher, errors } from 'undici';
import type { Endpoint } from '../references/endpoint-pools.ts';
import type { Headers } from '../routing/headers.ts';
import type { Call } from './call.ts';

const irregularEndpointsMax = 1024;

interface ReadOptions {
  readonly idleTime: Milliseconds;
  readonly headerBytesMax: number;
  connect(endpoint: Endpoint): Socket;
  /** Sends a request to an endpoint whose responses only Node's lenient parser accepts. */
  sendLeniently(endpoint: Endpoint, call: Call): () => void;
}

/** undici has no `Expect` and no lenient parser, so it gets only requests that can be sent a second time. */
export function isRead({ method, body, headers }: Call): boolean {
  return (method === 'GET' || method === 'HEAD') && !body && !headers.upgrade && Boolean(headers.host);
}

/** Sends reads over HTTP/1.1 with undici, which takes less CPU time than Node's client. */
export class ReadClient {
  private readonly agent: Agent;
  private readonly irregular = new BoundedMap<string, true>(irregularEndpointsMax);

  constructor(private readonly options: ReadOptions) {
    this.agent = new Agent({
      headersTimeout: 0,
      bodyTimeout: 0,
      keepAliveTimeout: options.idleTime,
      keepAliveMaxTimeout: options.idleTime,
      maxHeaderSize: options.headerBytesMax,
      connect: ({ hostname: host, port }, done) => {
        const socket = options.connect({ host, port: Number(port || 80) });
        const fail = () => done(socket.errored ?? new Error('the connection was closed'), null);
        socket.once('close', fail).on('error', () => undefined);
        socket.once('connect', () => done(null, socket.off('close', fail)));
      },
    });
  }

  /** Returns a function that gives the request up. */
  send(endpoint: Endpoint, call: Call): () => void {
    const { host, port } = endpoint;
    const origin = host.includes(':') ? `http://[${host}]:${port}` : `http://${host}:${port}`;
    if (this.irregular.has(origin)) return this.options.sendLeniently(endpoint, call);
    const read = new Read(call, (isIrregular) => {
      if (isIrregular) this.irregular.set(origin, true);
      return this.options.sendLeniently(endpoint, call);
    });
    this.agent.dispatch({ origin, method: call.method, path: call.target, headers: call.headers, reset: false }, read);
    return () => read.giveUp();
  }

  close(): void {
    void this.agent.destroy();
  }
}

class Read implements Dispatcher.DispatchHandler {
  /** `heading`: the first bytes of a response have arrived. */
  private stage: 'waiting' | 'sent' | 'heading' | 'answered' | 'over' = 'waiting';
  private abort: (() => void) | undefined;

  constructor(
    private readonly call: Call,
    private readonly repeat: (isIrregular: boolean) => () => void,
  ) {}

  giveUp(): void {
    this.stage = 'over';
    this.abort?.();
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.abort = () => controller.abort(new errors.RequestAbortedError());
    if (this.stage === 'over') this.abort();
    else this.stage = 'sent';
  }

  onResponseStarted(): void {
    if (this.stage === 'sent') this.stage = 'heading';
  }

  onResponseStart(body: Dispatcher.DispatchController, status: number, headers: Headers): void {
    if (status < 200) return;
    // undici leaves whitespace at the end of a value, and then misreads a length.
    if (Object.values(headers).some(isPadded)) throw new Error('a header value ends with whitespace');
    this.stage = 'answered';
    this.call.onAnswer({ status, headers, body });
  }

  onResponseData(_: unknown, chunk: Buffer): void {
    this.call.onData(chunk);
  }

  onResponseEnd(_: unknown, trailers: Headers): void {
    this.abort = undefined;
    this.call.onEnd(trailers);
  }

  onResponseError(_: unknown, error: Error): void {
    const { stage } = this;
    if (stage === 'over') return;
    const isRepeated = stage === 'heading' || error instanceof errors.InvalidArgumentError;
    this.abort = undefined;
    if (!isRepeated) this.call.onFailure(error, stage !== 'waiting');
    else this.abort = this.repeat(stage === 'heading');
  }
}

function isPadded(value: Headers[string] = ''): boolean {
  return typeof value === 'string' ? value.endsWith(' ') || value.endsWith('\t') : value.some(isPadded);
}
