import { AbortedError, awaited, type Task, type Timer, type Timers } from '@orrery/runtime';
import { CONTINUED_HEADER, CONTROL_MORE, END_HEADER, SEQUENCE_HEADER, STREAM_WINDOW } from './reply-headers.ts';
import { PART_BYTES_MAX, partsOf } from './reply-parts.ts';
import type { Wire, WireHeaders, WireMessage, WireSubscription } from './wire.ts';

/** A requester that grants no more for so long is taken for dead. */
const CREDIT_TIMEOUT_MS = 60_000;

/** So often a requester is told that a long piece of work goes on. */
const LIFE_SIGN_MS = 2_000;

const NOTHING = new Uint8Array(0);
const CONTINUED: WireHeaders = { [CONTINUED_HEADER]: '1' };

/** The responder's side of one streamed reply: cuts chunks into numbered parts, and sends no more than the requester has room for. */
export class StreamedReply {
  private readonly abort = new AbortController();
  private sequence = 0;
  private credit = STREAM_WINDOW;
  private wake: (() => void) | undefined;
  private lifeSigns: Timer | undefined;
  /** What the requester wants meanwhile; it learns from the first message of the stream where to say so. */
  private controls: WireSubscription | undefined;
  /** The first chunk for a requester that takes it as a plain reply, until it is known whether more follows. */
  private held: Uint8Array | undefined;

  constructor(
    private readonly wire: Wire,
    private readonly timers: Timers,
    private readonly reply: string,
    private readonly controlSubject: string,
    /** The requester needs the whole reply and takes a plain one, too. */
    private readonly isWhole: boolean,
  ) {}

  /** Aborts when the requester is gone or wants no more. */
  get signal(): AbortSignal {
    return this.abort.signal;
  }

  /**
   * Tells the requester from time to time that its request is being worked on, and where to say that it wants no more; also at once where it may
   * read only the beginning.
   */
  accept(): void {
    const showLife = (): void => this.write(NOTHING, 0);
    if (!this.isWhole) showLife();
    this.lifeSigns = this.timers.every(LIFE_SIGN_MS, showLife);
  }

  /** Sends a chunk of any size and waits until there is room for the next. False: the requester wants no more. */
  *send(chunk: Uint8Array): Task<boolean> {
    const { held } = this;
    if (held === undefined && this.isWhole && this.sequence === 0 && chunk.length <= this.partBytesMax) {
      this.held = chunk;
      return !this.signal.aborted;
    }
    this.held = undefined;
    return (held === undefined || (yield* this.sendParts(held))) && (yield* this.sendParts(chunk));
  }

  end(): void {
    if (this.signal.aborted) return;
    if (this.held === undefined) this.write(NOTHING, this.sequence + 1, { [END_HEADER]: '1' });
    else this.wire.send(this.reply, this.held);
  }

  private get partBytesMax(): number {
    return Math.min(PART_BYTES_MAX, this.wire.payloadBytesMax);
  }

  private *sendParts(chunk: Uint8Array): Task<boolean> {
    for (const { data, isContinued } of partsOf(chunk, this.partBytesMax)) {
      if (this.signal.aborted) return false;
      this.sequence += 1;
      this.write(data, this.sequence, isContinued ? CONTINUED : undefined);
      this.credit -= 1;
      if (this.credit === 0) yield* this.waitForCredit();
    }
    return !this.signal.aborted;
  }

  /** A message on the control subject. */
  private control(message: WireMessage): void {
    if (!message.isNoResponders && Buffer.from(message.data).toString() === CONTROL_MORE) {
      this.credit += STREAM_WINDOW / 2;
      this.wake?.();
    } else {
      this.cancel();
    }
  }

  cancel(): void {
    this.close();
    this.abort.abort(new AbortedError('stream'));
    this.wake?.();
  }

  /** Nothing more is said. */
  close(): void {
    this.lifeSigns?.cancel();
    this.controls?.stop();
  }

  private *waitForCredit(): Task<void> {
    const timer = this.timers.after(CREDIT_TIMEOUT_MS, () => this.cancel());
    yield* awaited(
      new Promise<void>((resolve) => {
        this.wake = resolve;
      }),
    );
    this.wake = undefined;
    timer.cancel();
  }

  private write(data: Uint8Array, sequence: number, headers?: WireHeaders): void {
    this.controls ??= this.wire.receive(this.controlSubject, undefined, (message) => this.control(message));
    this.wire.send(this.reply, data, this.controlSubject, { [SEQUENCE_HEADER]: String(sequence), ...headers });
  }
}
