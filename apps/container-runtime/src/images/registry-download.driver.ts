import type { IncomingMessage } from 'node:http';

/** In a row, as containerd has it. */
const attemptsWithoutProgressMax = 3;

export interface Download {
  /** Resolves with a 200 or 206 to a request for the bytes from `offset` on. Its failure ends the download. */
  open(offset: number): Promise<IncomingMessage>;
  backOff(attempt: number): Promise<void>;
  /** Bytes, where the manifest says so. */
  readonly size?: number;
}

/** The bytes of a blob. After a broken or stalled connection it goes on where it was, for as long as it makes progress. */
export async function* resumed({ open, backOff, size }: Download): AsyncGenerator<Uint8Array> {
  let offset = 0;
  for (let fruitless = 0; ;) {
    const before = offset;
    const response = await open(offset);
    try {
      for await (const chunk of bytesFrom(offset, response)) {
        offset += chunk.length;
        if (size !== undefined && offset > size)
          throw new Error(`it is longer than the ${size} bytes of its descriptor`);
        yield chunk;
      }
      // Without a Content-Length, a connection that is cut looks like the end.
      if (offset < (size ?? 0)) throw new Error(`unexpected EOF after ${offset} of ${size} bytes`);
      return;
    } catch (error) {
      if (offset === size) return;
      fruitless = offset > before ? 0 : fruitless + 1;
      if (fruitless === attemptsWithoutProgressMax || offset > (size ?? offset)) throw error;
    } finally {
      if (!response.readableEnded) response.destroy();
    }
    await backOff(fruitless + 1);
  }
}

/** A server may ignore `Range`, or begin earlier than it was asked to. */
async function* bytesFrom(offset: number, response: IncomingMessage): AsyncGenerator<Uint8Array> {
  const range = response.headers['content-range'] ?? '';
  let surplus = offset - (response.statusCode === 206 ? Number(/^bytes (\d+)-/.exec(range)?.[1]) : 0);
  if (!(surplus >= 0)) throw new Error(`unhandled content range in response: ${range}`);
  for await (const chunk of allThatArrived(response)) {
    if (chunk.length > surplus) yield chunk.subarray(surplus);
    surplus = Math.max(0, surplus - chunk.length);
  }
}

/** A stream's own iterator drops what is still buffered when the connection breaks. */
async function* allThatArrived(response: IncomingMessage): AsyncGenerator<Buffer> {
  try {
    yield* response;
  } catch (error) {
    for (let rest = response.read(); rest !== null; rest = response.read()) yield rest;
    throw error;
  }
}
