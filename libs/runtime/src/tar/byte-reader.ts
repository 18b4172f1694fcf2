/** The stream ended before what it had begun was complete. */
export class CutOffError extends Error {
  override readonly name = 'CutOffError';
  constructor() {
    super('the archive is cut off');
  }
}

/** Takes a stream of chunks apart at byte counts. */
export class ByteReader {
  /** Bytes taken so far. */
  position = 0;
  private readonly chunks: AsyncIterator<Uint8Array>;
  private rest: Uint8Array = new Uint8Array();

  constructor(source: AsyncIterable<Uint8Array>) {
    this.chunks = source[Symbol.asyncIterator]();
  }

  /** Up to `max` bytes; empty only at the end. */
  async next(max: number): Promise<Uint8Array> {
    while (this.rest.length === 0) {
      const { value, done } = await this.chunks.next();
      if (done) return new Uint8Array();
      this.rest = value;
    }
    const taken = this.rest.subarray(0, max);
    this.rest = this.rest.subarray(taken.length);
    this.position += taken.length;
    return taken;
  }

  /** Ends the source, so that a file behind it is closed. */
  async close(): Promise<void> {
    await this.chunks.return?.();
  }

  /** `length` bytes; fewer only at the end. */
  async take(length: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for (let left = length; left > 0;) {
      const part = await this.next(left);
      if (part.length === 0) break;
      parts.push(part);
      left -= part.length;
    }
    return Buffer.concat(parts);
  }

  skip(length: number): Promise<void> {
    return this.portion(length).skipRest();
  }

  portion(length: number): AsyncIterable<Uint8Array> & { skipRest(): Promise<void> } {
    let left = length;
    const next = async () => {
      const part = await this.next(left);
      if (part.length === 0) throw new CutOffError();
      left -= part.length;
      return part;
    };
    return {
      async *[Symbol.asyncIterator]() {
        while (left > 0) yield await next();
      },
      async skipRest() {
        while (left > 0) await next();
      },
    };
  }
}
