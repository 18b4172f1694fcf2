import { formatMicroTime, type Milliseconds } from '@orrery/runtime';
import type { Line } from './line-formats.ts';
import { fieldsOf, type LogRecord, type LogSource } from './log-record.ts';
import { stateAfter, stateOf, type TraceState } from './stack-traces.ts';

/** Characters of a message after which the next line starts a new record. */
export const messageLengthMax = 128 * 1024;
/** How long a record waits for more lines of a stack trace, and a partial line for its rest. */
const eventTimeout: Milliseconds = 500;
const partialTimeout: Milliseconds = 5_000;

interface Draft {
  /** Of the first line. */
  readonly id: string;
  readonly time: string;
  readonly rank: number;
  readonly stream: Line['stream'];
  readonly service: string | undefined;
  message: string;
  lines: number;
  /** When its last line was read. */
  readAt: Milliseconds;
  state: TraceState;
}

/** What waits for further lines. Plain data, stored in the checkpoint. */
export interface AssemblerState {
  lastTime: string;
  rank: number;
  readonly partials: Partial<Record<Line['stream'], Draft>>;
  readonly events: Partial<Record<Line['stream'], Draft>>;
}

export interface AssemblerOptions {
  readonly multiline: boolean;
  sourceOf(service: string | undefined): LogSource;
}

/** Turns the lines of one log into records. Joins partial lines and stack traces, for each stream separately. */
export class RecordAssembler {
  private records: LogRecord[] = [];

  constructor(
    private readonly options: AssemblerOptions,
    readonly state: AssemblerState = { lastTime: '', rank: 0, partials: {}, events: {} },
  ) {}

  get isWaiting(): boolean {
    const { partials, events } = this.state;
    return (events.stdout ?? events.stderr ?? partials.stdout ?? partials.stderr) !== undefined;
  }

  /** A line without a time gets `now`. */
  add(line: Line, id: string, now: Milliseconds): void {
    const { state } = this;
    const { time = formatMicroTime(now), stream, service, text } = line;
    state.rank = time === state.lastTime ? state.rank + 1 : 0;
    state.lastTime = time;
    const draft = state.partials[stream] ?? {
      id,
      time,
      rank: state.rank,
      stream,
      service,
      message: '',
      lines: 0,
      readAt: now,
      state: 'plain',
    };
    draft.message += text;
    draft.lines += 1;
    draft.readAt = now;
    const goesOn = line.isPartial && draft.message.length < messageLengthMax;
    state.partials[stream] = goesOn ? draft : undefined;
    if (!goesOn) this.addWhole(draft, line.fields);
  }

  /** Gives up waiting in a stream that has had no line for too long before `now`, or whose clock was set back. */
  expire(now: Milliseconds): void {
    const { partials, events } = this.state;
    for (const stream of ['stdout', 'stderr'] as const) {
      const partial = partials[stream];
      if (partial && Math.abs(now - partial.readAt) >= partialTimeout) {
        partials[stream] = undefined;
        this.addWhole(partial, undefined);
      }
      const event = events[stream];
      if (event && Math.abs(now - event.readAt) >= eventTimeout) this.finishEvent(stream);
    }
  }

  /** The records that were completed since the last call. */
  take(): LogRecord[] {
    const { records } = this;
    this.records = [];
    return records;
  }

  private addWhole(draft: Draft, parsed: LogRecord['fields']): void {
    // Containers with a terminal end their lines with CRLF.
    if (draft.message.endsWith('\r')) draft.message = draft.message.slice(0, -1);
    const { stream, message } = draft;
    const fields = parsed ?? fieldsOf(message);
    const event = this.state.events[stream];
    const next =
      event && !fields && event.message.length + message.length < messageLengthMax && stateAfter(event.state, message);
    if (event && next) {
      event.message += `\n${message}`;
      event.lines += draft.lines;
      event.state = next;
      event.readAt = draft.readAt;
      return;
    }
    this.finishEvent(stream);
    if (fields || !this.options.multiline) {
      this.emit(draft, fields);
      return;
    }
    draft.state = stateOf(message);
    this.state.events[stream] = draft;
  }

  private finishEvent(stream: Line['stream']): void {
    const event = this.state.events[stream];
    this.state.events[stream] = undefined;
    if (event) this.emit(event, undefined);
  }

  private emit({ id, lines, time, rank, stream, message, service }: Draft, fields: LogRecord['fields']): void {
    // A timeout may cut a trace that is whole when it is read again: the longer record must not count as a duplicate.
    const fullId = lines === 1 ? id : `${id}-${lines}`;
    this.records.push({ id: fullId, time, rank, stream, message, fields, source: this.options.sourceOf(service) });
  }
}
