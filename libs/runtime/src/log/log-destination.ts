import { mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { hasCode } from '../disk/system-error.ts';
import { errorMessage } from '../text/error-message.ts';
import type { Milliseconds } from '../time/clock.ts';

const standardError = 2;
const pipeRetryDelay: Milliseconds = 10;
/** How long a line waits for the reader of a full pipe. Later lines do not wait until one has been written. */
const pipeWaitMax: Milliseconds = 5_000;

/** Appends lines to a file or to standard error, and never throws. It drops the lines that cannot be written, and logs their count when it can write again. */
export class LogDestination {
  private descriptor: number | undefined;
  private dropped: { readonly lines: number; readonly reason: string } | undefined;
  /** What is missing of a line that was written in part. It goes first, so that each line stays valid JSON. */
  private unfinished: Uint8Array | undefined;

  constructor(
    private readonly file: string | undefined,
    private readonly format: (json: string) => string,
  ) {
    try {
      this.open();
    } catch {
      // Each line tries again.
    }
  }

  write(json: string): void {
    try {
      if (this.unfinished) this.append(this.unfinished);
      if (this.dropped) this.reportDropped();
      this.append(Buffer.from(this.format(json)));
    } catch (error) {
      this.dropped = { lines: (this.dropped?.lines ?? 0) + 1, reason: errorMessage(error) };
    }
  }

  private reportDropped(): void {
    const line = { level: 'warn', time: new Date().toISOString(), ...this.dropped, message: 'log lines dropped' };
    this.append(Buffer.from(this.format(`${JSON.stringify(line)}\n`)));
    this.dropped = undefined;
  }

  private append(line: Uint8Array): void {
    for (let rest = line; rest.length > 0;) {
      rest = rest.subarray(this.writeSome(rest));
      this.unfinished = rest.length > 0 ? rest : undefined;
    }
  }

  private writeSome(bytes: Uint8Array): number {
    for (let waited = 0; ; waited += pipeRetryDelay) {
      try {
        return writeSync(this.open(), bytes);
      } catch (error) {
        if (!hasCode(error, 'EAGAIN') || this.dropped || waited >= pipeWaitMax) throw error;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pipeRetryDelay);
      }
    }
  }

  private open(): number {
    if (this.file === undefined) return standardError;
    if (this.descriptor === undefined) mkdirSync(dirname(this.file), { recursive: true });
    this.descriptor ??= openSync(this.file, 'a');
    return this.descriptor;
  }
}
