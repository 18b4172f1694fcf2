import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';

export type ResponseHeaders = Readonly<Record<string, string | number>>;

/** What a stream reports of its client. */
export interface StreamListener {
  /** `data` may be kept. */
  data(data: Buffer): void;
  /** The client has sent everything. May also follow `reset`. */
  end(): void;
  /** The client has reset the stream, or its connection is gone, before `end` was called on the stream. */
  reset(): void;
}

const withTrailers = { waitForTrailers: true, sendDate: false };
const withoutBody = { endStream: true, sendDate: false };

/** One gRPC request and its response. Unlike Node's stream, it ignores what is sent after a reset or after its end. */
export class ServerStream {
  private isEnded = false;

  constructor(
    private readonly stream: ServerHttp2Stream,
    private readonly headers: IncomingHttpHeaders,
  ) {}

  /** Bytes that wait for the client's window or for the socket. */
  get pendingBytes(): number {
    return this.stream.writableLength;
  }

  get hasBegun(): boolean {
    return this.stream.headersSent;
  }

  private get isGone(): boolean {
    return this.isEnded || this.stream.closed;
  }

  header(name: string): string | undefined {
    return this.headers[name]?.toString();
  }

  listen(listener: StreamListener): void {
    this.stream
      .on('data', (data: Buffer) => listener.data(data))
      .on('end', () => listener.end())
      .on('aborted', () => {
        listener.reset();
        // After a reset without an error code, Node would keep a stream that has unread or unsent data.
        setImmediate(() => this.stream.destroy());
      });
  }

  /** Calls `drained` whenever a backlog has been sent. */
  onDrain(drained: () => void): void {
    this.stream.on('drain', drained);
  }

  /** Until `resume`, the client can send no more than the rest of the stream's window. */
  pause(): void {
    this.stream.pause();
  }

  resume(): void {
    this.stream.resume();
  }

  /** Sends the response's headers, unless they have been sent. */
  begin(headers: ResponseHeaders): void {
    if (!this.isGone && !this.hasBegun) this.stream.respond(headers, withTrailers);
  }

  /** Only after `begin`. `data` must not be changed afterwards. */
  send(data: Uint8Array): void {
    if (!this.isGone) this.stream.write(data);
  }

  /** Ends the response behind all data. Before `begin`, the trailers are the whole response. */
  end(trailers: ResponseHeaders): void {
    if (this.isGone) return;
    this.isEnded = true;
    if (this.hasBegun) this.stream.on('wantTrailers', () => this.sendTrailers(trailers)).end();
    else this.sendOnly(trailers);
  }

  private sendTrailers(trailers: ResponseHeaders): void {
    this.stream.sendTrailers(trailers);
    this.discardRequest();
  }

  private sendOnly(headers: ResponseHeaders): void {
    this.stream.respond(headers, withoutBody);
    this.discardRequest();
  }

  /** Tells a client that is still sending to stop (RFC 9113, 8.1). Node frees only a stream that was read to its end. */
  private discardRequest(): void {
    if (this.stream.readableEnded) return;
    this.stream.resume();
    // Node submits trailers in an immediate of its own, which must come first.
    setImmediate(() => this.stream.close());
  }
}
