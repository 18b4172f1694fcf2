import { Socket } from 'node:net';

type Done = (error?: Error | null) => void;

/**
 * A connection that stays readable when its endpoint takes no more data. An endpoint may respond and close in the middle of an upload, and Node would
 * drop that response at the next write. Without a response, reading reports the end.
 */
export class BackendSocket extends Socket {
  override _write(chunk: unknown, encoding: BufferEncoding, done: Done): void {
    super._write(chunk, encoding, unlessReset(done));
  }

  override _writev(chunks: { chunk: unknown; encoding: BufferEncoding }[], done: Done): void {
    super._writev?.(chunks, unlessReset(done));
  }
}

function unlessReset(done: Done): Done {
  return (error?: NodeJS.ErrnoException | null) =>
    done(error?.code === 'EPIPE' || error?.code === 'ECONNRESET' ? null : error);
}
