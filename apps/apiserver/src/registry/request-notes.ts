import type { Milliseconds } from '@orrery/runtime';

/** What the steps of one request leave for its answer and for its audit event. */
export class RequestNotes {
  readonly warnings: string[] = [];
  readonly annotations = new Map<string, string>();
  /** Spent in the queue of flow control and in admission webhooks: not the server's own latency. */
  waitedMs: Milliseconds = 0;
  private waitedUntil: Milliseconds = 0;
  private take: ((content: unknown) => void) | undefined;

  warn(text: string): void {
    if (!this.warnings.includes(text)) this.warnings.push(text);
  }

  /** Call it at the end of a wait. Webhooks that are called in parallel count once. */
  waited(from: Milliseconds, until: Milliseconds): void {
    this.waitedMs += Math.max(0, until - Math.max(from, this.waitedUntil));
    this.waitedUntil = until;
  }

  /** `take` gets the decoded content of the request, once, and copies what it keeps: admission changes the content afterwards. */
  onContent(take: (content: unknown) => void): void {
    this.take = take;
  }

  /** `content`: an object in the version of the request, a patch, or the options of a deletion. Only the first call counts. */
  sent(content: unknown): void {
    this.take?.(content);
    this.take = undefined;
  }

  /** The first value of a key stays, as in upstream's audit events. */
  annotate(key: string, value: string): void {
    if (!this.annotations.has(key)) this.annotations.set(key, value);
  }
}
