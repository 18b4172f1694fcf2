import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import type { ProcessIo } from '../cri-service/runtime-driver.ts';

export type StreamName = 'stdout' | 'stderr';

const readBytesMax = 256 * 1024;

/** Sends a container's raw output files to an attached client at the client's pace, so that a slow one neither fills the memory nor holds up the log. */
export class AttachedReader {
  /** Open from the first output on: the container may be removed before the client has read all. */
  private readonly files = new Map<StreamName, Promise<FileHandle | undefined>>();
  /** Ranges of the files, oldest first. */
  private readonly unsent: { readonly stream: StreamName; from: number; to: number }[] = [];
  private sending: Promise<void> | undefined;

  constructor(
    private readonly folder: string,
    private readonly io: ProcessIo,
  ) {}

  add(stream: StreamName, from: number, to: number): void {
    if (!this.io[stream]) return;
    if (!this.files.has(stream))
      this.files.set(
        stream,
        open(join(this.folder, stream)).catch(() => undefined),
      );
    const last = this.unsent.at(-1);
    if (last?.stream === stream && last.to === from) last.to = to;
    else this.unsent.push({ stream, from, to });
    if (last === undefined) this.sending = this.send();
    // `finish` reports it.
    this.sending?.catch(() => undefined);
  }

  /** The offset of the first byte that is still needed. */
  neededFrom(stream: StreamName): number {
    return this.unsent.find((range) => range.stream === stream)?.from ?? Number.POSITIVE_INFINITY;
  }

  /** Resolves when all that was added is sent. Rejects if a file could not be read. */
  async finish(): Promise<void> {
    try {
      await this.sending;
    } finally {
      for (const file of this.files.values()) await (await file)?.close();
    }
  }

  private async send(): Promise<void> {
    for (let [range] = this.unsent; range; [range] = this.unsent) {
      const buffer = Buffer.allocUnsafe(Math.min(range.to - range.from, readBytesMax));
      const file = await this.files.get(range.stream);
      const { bytesRead = 0 } = (await file?.read(buffer, 0, buffer.length, range.from)) ?? {};
      if (bytesRead === 0) throw new Error(`the container's ${range.stream} is gone`);
      await this.io[range.stream]?.(buffer.subarray(0, bytesRead));
      range.from += bytesRead;
      if (range.from === range.to) this.unsent.shift();
    }
  }
}
