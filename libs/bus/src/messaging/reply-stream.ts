import { awaited, type Task, type Timer, type Timers } from '@orrery/runtime';
import { RequestTimeoutError, StreamBrokenError } from '../bus-errors.ts';
import {
  CONTINUED_HEADER,
  CONTROL_CANCEL,
  CONTROL_MORE,
  END_HEADER,
  SEQUENCE_HEADER,
  STREAM_WINDOW,
} from './reply-headers.ts';
import { joinedParts, type Part } from './reply-parts.ts';
import type { Wire, WireMessage } from './wire.ts';

/**
 * One streamed reply on its way to the reader. Holds at most `STREAM_WINDOW` parts, which the responder keeps to, beside the chunk that the reader is
 * waiting for. `timeoutMs` bounds the silence, not the whole.
 */
export class ReplyStream {
  private readonly arrived: Part[] = [];
  private expectedSequence = 1;
  private consumedCount = 0;
  private control: string | undefined;
  private state: 'open' | 'ended' | 'failed' = 'open';
  private error: Error | undefined;
  private wake: (() => void) | undefined;
  /** Runs while the reader waits. */
  private silence: Timer | undefined;

  constructor(
    private readonly subject: string,
    private readonly timeoutMs: number,
    private readonly wire: Wire,
    private readonly timers: Timers,
    private readonly ignoresLifeSigns = false,
  ) {}

  receive(message: WireMessage): void {
    this.control ??= message.reply;
    if (this.state !== 'open') return;
    if (message.headers[SEQUENCE_HEADER] === undefined) {
      this.receiveWhole(message);
      return;
    }
    const sequence = Number(message.headers[SEQUENCE_HEADER]);
    if (sequence === 0) {
      if (!this.ignoresLifeSigns) this.listenAnew();
      return;
    }
    if (sequence !== this.expectedSequence) {
      this.fail(new StreamBrokenError(this.subject, this.expectedSequence, sequence));
      return;
    }
    this.expectedSequence += 1;
    const isContinued = message.headers[CONTINUED_HEADER] !== undefined;
    if (message.headers[END_HEADER] === undefined) this.arrived.push({ data: message.data, isContinued });
    else this.state = 'ended';
    this.wake?.();
  }

  /** A plain reply: the only chunk and the end in one. */
  private receiveWhole({ data }: WireMessage): void {
    this.arrived.push({ data, isContinued: false });
    this.state = 'ended';
    this.wake?.();
  }

  fail(error: Error): void {
    if (this.state !== 'open') return;
    this.state = 'failed';
    this.error = error;
    this.wake?.();
  }

  /** The next chunk, or `undefined` after the last one. What came before a failure is delivered before it. */
  *next(): Task<Uint8Array | undefined> {
    const parts: Uint8Array[] = [];
    for (let part = yield* this.nextPart(); part; part = yield* this.nextPart()) {
      parts.push(part.data);
      if (!part.isContinued) return joinedParts(parts);
    }
    return undefined;
  }

  /** The reader is gone. */
  leave(): void {
    if (this.state === 'ended' || this.control === undefined) return;
    this.state = 'ended';
    this.wire.send(this.control, Buffer.from(CONTROL_CANCEL));
  }

  private *nextPart(): Task<Part | undefined> {
    if (this.arrived.length === 0 && this.state === 'open') yield* this.wait();
    const part = this.arrived.shift();
    if (part) this.grantMore();
    else if (this.error) throw this.error;
    return part;
  }

  private *wait(): Task<void> {
    yield* awaited(
      new Promise<void>((resolve) => {
        this.wake = resolve;
        this.listen();
      }),
    );
    this.silence?.cancel();
    this.silence = undefined;
    this.wake = undefined;
  }

  private listen(): void {
    const fail = (): void => this.fail(new RequestTimeoutError(this.subject, this.timeoutMs));
    this.silence = this.timers.after(this.timeoutMs, fail);
  }

  private listenAnew(): void {
    if (this.silence === undefined) return;
    this.silence.cancel();
    this.listen();
  }

  private grantMore(): void {
    this.consumedCount += 1;
    if (this.consumedCount % (STREAM_WINDOW / 2) !== 0 || this.control === undefined) return;
    if (this.state === 'open') this.wire.send(this.control, Buffer.from(CONTROL_MORE));
  }
}
