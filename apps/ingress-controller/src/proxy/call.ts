import type { Duplex, Readable } from 'node:stream';
import type { Headers } from '../routing/headers.ts';

/** One request to one endpoint. */
export interface Call {
  readonly method: string;
  readonly target: string;
  readonly headers: Headers;
  /** Not read before there is a connection, so that another endpoint can still have it. */
  readonly body: Readable | undefined;
  /** For a client that waits for `100 Continue`: called when the endpoint wants the body. */
  readonly onContinue: (() => void) | undefined;
  onAnswer(answer: Answer): void;
  onData(chunk: Buffer): void;
  /** After the last data. `trailers` is `undefined` where the response was cut off. */
  onEnd(trailers: Headers | undefined): void;
  onUpgrade(headers: Headers, socket: Duplex): void;
  /** May come at any time and more than once. Without `isSent`, the endpoint has seen nothing of the request. */
  onFailure(error: Error, isSent: boolean): void;
}

export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  /** Controls the flow of data. Left out where HTTP/2's headers have ended the response, as gRPC's errors do. */
  readonly body?: { pause(): void; resume(): void };
}
