import { noPause, type Pause } from '@orrery/api';
import type { Milliseconds, RecordedSpan } from '@orrery/runtime';
import type { RequestTurn } from './request-turn.ts';

/** Characters of all warnings of a response, and of each once they are more than that: upstream's limits. */
const warningsLengthMax = 4 * 1024;
const cutWarningLengthMax = 256;

/** What the steps of one request leave for its answer and for its audit event. */
export class RequestNotes {
  readonly warnings: string[] = [];
  readonly annotations = new Map<string, string>();
  /** Spent in the queue of flow control and in admission webhooks: not the server's own latency. */
  waitedMs: Milliseconds = 0;
  /** Of a request that is traced, once its user is known. */
  span: RecordedSpan | undefined;
  readonly yieldIfBusy: Pause;
  private waitedUntil: Milliseconds = 0;
  private cutsWarnings = false;
  private take: ((content: unknown) => void) | undefined;

  /** No `turn`: a write of the server itself, which never yields. */
  constructor(private readonly turn?: RequestTurn) {
    this.yieldIfBusy = turn?.yieldIfBusy ?? noPause;
  }

  /** Past the limit, warnings are cut, and further ones are dropped. */
  warn(text: string): void {
    const length = this.warnings.reduce((sum, warning) => sum + warning.length, 0);
    if (!this.cutsWarnings && length + text.length > warningsLengthMax) {
      this.cutsWarnings = true;
      for (const warning of [...this.warnings.splice(0), text]) this.warn(warning);
    } else if (!this.cutsWarnings || length < warningsLengthMax) {
      const shown = this.cutsWarnings ? text.slice(0, cutWarningLengthMax) : text;
      if (!this.warnings.includes(shown)) this.warnings.push(shown);
    }
  }

  /** Call it at the end of a wait. Webhooks that are called in parallel count once. */
  waited(from: Milliseconds, until: Milliseconds): void {
    this.waitedMs += Math.max(0, until - Math.max(from, this.waitedUntil));
    this.waitedUntil = until;
    this.turn?.begin();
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
