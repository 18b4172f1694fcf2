/** An Observable cannot be slowed down, so a request fails when its caller is this far behind. */
const queuedBytesMax = 64 * 1024 ** 2;
/** About what a chunk costs beside its data. */
const overheadBytes = 128;

type Outcome = 'complete' | { readonly error: unknown };

/** The responses of one request that wait for the caller. */
export class ReplyQueue {
  private readonly chunks: Uint8Array[] = [];
  private bytes = 0;
  private outcome: Outcome | undefined;
  private wake: (() => void) | undefined;

  /** Fails the request if `encode` throws. Does nothing after the end. */
  push(encode: () => Uint8Array | undefined): void {
    if (this.outcome) return;
    try {
      const chunk = encode();
      if (!chunk) return;
      if (this.bytes > queuedBytesMax)
        throw new Error(`the caller is over ${queuedBytesMax} bytes of responses behind`);
      this.bytes += chunk.length + overheadBytes;
      this.chunks.push(chunk);
      this.wake?.();
    } catch (error) {
      this.end({ error });
    }
  }

  /** The first call counts. What is queued is read before an error. */
  end(outcome: Outcome = 'complete'): void {
    this.outcome ??= outcome;
    this.wake?.();
  }

  async *read(): AsyncGenerator<Uint8Array> {
    while (this.chunks.length > 0 || !this.outcome) {
      if (this.chunks.length === 0)
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      for (const chunk of this.chunks.splice(0)) {
        yield chunk;
        this.bytes -= chunk.length + overheadBytes;
      }
    }
    if (this.outcome !== 'complete') throw this.outcome.error;
  }
}
