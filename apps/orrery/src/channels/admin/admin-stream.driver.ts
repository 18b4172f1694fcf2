import { once } from 'node:events';
import type { ServerResponse } from 'node:http';

export interface LineSink<T> {
  /** Aborts when the reader is gone. */
  readonly signal: AbortSignal;
  /** Never waits: the cluster must not slow down for a reader. */
  send(line: T): void;
  /** Resolves when the reader has caught up. */
  drained(): Promise<void>;
}

/** A reader that is further behind gets an error, and no more lines. */
const unreadBytesMax = 64 * 1024 * 1024;

/** An answer of the launcher that comes line by line, for as long as `produce` runs. */
export class AdminStream<T> {
  constructor(private readonly produce: (sink: LineSink<T>) => Promise<void>) {}

  writeTo(outgoing: ServerResponse): void {
    const ended = new AbortController();
    const { signal } = ended;
    const end = (error?: string): void => {
      if (!signal.aborted) outgoing.end(error === undefined ? '' : `${JSON.stringify({ error })}\n`);
      ended.abort();
    };
    const send = (line: T): void => {
      if (outgoing.writableLength > unreadBytesMax) end('the client reads too slowly; use a narrower filter');
      if (!signal.aborted) outgoing.write(`${JSON.stringify({ line })}\n`);
    };
    const drained = async (): Promise<void> => {
      if (outgoing.writableNeedDrain) await once(outgoing, 'drain', { signal });
    };
    outgoing.once('close', () => ended.abort());
    this.produce({ signal, send, drained }).then(
      () => end(),
      (error: Error) => end(error.message),
    );
  }
}
