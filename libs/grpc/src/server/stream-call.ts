import { Call, type CallParts } from './call.ts';
import { GrpcCode } from './grpc-error.ts';
import type { GrpcStream, StreamHandler } from './grpc-handlers.ts';
import { MessageQueue } from './message-queue.ts';
import { frameMessage } from './message-reader.ts';
import type { StreamListener } from './server-stream.driver.ts';
import { RESPONSE_HEAD } from './status-headers.ts';

/** Bytes that may wait for the client's window before it counts as behind. */
const PENDING_BYTES_MAX = 256 * 1024;

/** A call with messages both ways. How far the client may be ahead of the handler is bounded by the stream's window. */
export class StreamCall extends Call implements StreamListener, GrpcStream {
  readonly #queue = new MessageQueue(() => this.parts.stream.resume());
  #wakeSenders: (() => void)[] = [];

  constructor(
    parts: CallParts,
    private readonly handle: StreamHandler,
  ) {
    super('stream', parts);
  }

  get requests(): AsyncIterable<Uint8Array> {
    return this.#queue;
  }

  start(): void {
    this.parts.stream.listen(this);
    this.parts.stream.onDrain(() => this.#wake());
    void this.#run();
  }

  async #run(): Promise<void> {
    try {
      await this.handle(this);
      this.parts.stream.begin(RESPONSE_HEAD);
      this.endWith();
    } catch (error) {
      this.endWith(error);
    } finally {
      this.#release();
      this.parts.onFinished();
    }
  }

  override turnAway(): void {
    super.turnAway();
    this.#release();
  }

  send(message: Uint8Array): boolean {
    if (this.isOver) return true;
    this.parts.stream.begin(RESPONSE_HEAD);
    for (const part of frameMessage(message)) this.parts.stream.send(part);
    return !this.#isBehind();
  }

  drained(): Promise<void> {
    if (!this.#isBehind()) return Promise.resolve();
    return new Promise((resolve) => this.#wakeSenders.push(resolve));
  }

  data(data: Buffer): void {
    if (this.isOver) return;
    try {
      for (const message of this.reader.read(data)) this.#queue.push(message);
      if (this.#queue.length > 0) this.parts.stream.pause();
    } catch (error) {
      this.endWith(error);
      this.#release();
    }
  }

  end(): void {
    this.#queue.end();
  }

  reset(): void {
    this.over(GrpcCode.cancelled);
    this.#release();
  }

  #isBehind(): boolean {
    return !this.isOver && this.parts.stream.pendingBytes > PENDING_BYTES_MAX;
  }

  /** Nobody waits for anything any more. */
  #release(): void {
    this.#queue.end();
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#wakeSenders.splice(0)) wake();
  }
}
