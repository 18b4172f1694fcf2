import { asGrpcError, GrpcCode, GrpcError } from './grpc-error.ts';
import type { GrpcCall, GrpcHandler, GrpcObserver } from './grpc-handlers.ts';
import { MessageReader } from './message-reader.ts';
import type { ServerStream } from './server-stream.driver.ts';
import { errorTrailers, OK_TRAILERS } from './status-headers.ts';

export interface CallParts {
  readonly stream: ServerStream;
  readonly path: string;
  readonly requestBytesMax: number;
  readonly observe: GrpcObserver;
  /** The handler is done with the call. */
  onFinished(): void;
}

/** What calls of both kinds have. */
export abstract class Call implements GrpcCall {
  protected readonly reader: MessageReader;
  #abort: AbortController | undefined;
  #isOver = false;

  constructor(
    private readonly kind: GrpcHandler['kind'],
    protected readonly parts: CallParts,
  ) {
    this.reader = new MessageReader(parts.requestBytesMax);
  }

  /** Begins to read the request. */
  abstract start(): void;

  header(name: string): string | undefined {
    return this.parts.stream.header(name);
  }

  /** Made only where a handler asks for it: most calls are over before anybody could give up. */
  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      this.#abort = new AbortController();
      if (this.#isOver) this.#abort.abort();
    }
    return this.#abort.signal;
  }

  /** The server stops: the client is told to go elsewhere, the handler that the call is over. */
  turnAway(): void {
    this.endWith(new GrpcError(GrpcCode.unavailable, 'the server is stopping'));
  }

  protected get isOver(): boolean {
    return this.#isOver;
  }

  /** Ends the call for the client, well or with an error; later ends change nothing. */
  protected endWith(error?: unknown): void {
    if (this.#isOver) return;
    const { stream } = this.parts;
    const failure = error === undefined ? undefined : asGrpcError(error);
    stream.end(failure === undefined ? OK_TRAILERS : errorTrailers(failure, !stream.hasBegun));
    this.over(failure?.code ?? GrpcCode.ok);
  }

  /** The call is over: nothing more reaches the client. */
  protected over(code: number): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#abort?.abort();
    this.parts.observe(this.parts.path, this.kind, code);
  }
}
