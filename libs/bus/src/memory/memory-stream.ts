import type { Timer, Timers } from '@orrery/runtime';
import {
  type Acknowledgement,
  type Delivery,
  type StoredEvent,
  StreamFullError,
  unacknowledgedMax,
} from '../streams/streams.ts';

/** About what JetStream stores beside an event's data. */
const overheadBytes = 120;

interface Unacknowledged {
  readonly attempt: number;
  /** Absent when it is due for a redelivery. */
  timer?: Timer | undefined;
}

interface Consumer {
  ackWaitMs: number;
  delivered: number;
  /** By sequence, oldest first. */
  readonly unacknowledged: Map<number, Unacknowledged>;
}

/** A stream of a `MemoryBroker`, with its consumers. */
export class MemoryStream {
  /** Called when a consumer may have a delivery. */
  readonly listeners = new Set<() => void>();
  private readonly events = new Map<number, StoredEvent & { readonly id: string }>();
  private readonly sequences = new Map<string, number>();
  private readonly consumers = new Map<string, Consumer>();
  private last = 0;
  private bytes = 0;

  constructor(
    private readonly name: string,
    public bytesMax: number,
    private readonly timers: Timers,
  ) {}

  append(event: string, data: Uint8Array, id: string): number {
    const known = this.sequences.get(id);
    if (known) return known;
    const fits = () => this.bytes + data.length + overheadBytes <= this.bytesMax;
    const slowest = fits() ? undefined : this.removeAcknowledged();
    if (!fits()) throw new StreamFullError(this.name, slowest);
    const sequence = ++this.last;
    this.events.set(sequence, { event, data, sequence, id });
    this.sequences.set(id, sequence);
    this.bytes += data.length + overheadBytes;
    this.notify();
    return sequence;
  }

  read(after: number, count: number): StoredEvent[] {
    const from = Math.max(after, this.last - Math.min(count, this.events.size));
    return Array.from({ length: this.last - from }, (_, at) => this.events.get(from + at + 1) ?? []).flat();
  }

  ensureConsumer(name: string, ackWaitMs: number): void {
    const fresh = { delivered: this.last - this.events.size, unacknowledged: new Map() };
    this.consumers.set(name, { ...fresh, ...this.consumers.get(name), ackWaitMs });
  }

  take(name: string): Delivery | undefined {
    const consumer = this.consumers.get(name);
    if (!consumer) return undefined;
    const { unacknowledged } = consumer;
    const [sequence = consumer.delivered + 1, earlier] = [...unacknowledged].find(([, { timer }]) => !timer) ?? [];
    const stored = this.events.get(sequence);
    if (!stored || (!earlier && unacknowledged.size >= unacknowledgedMax)) return undefined;
    const attempt = (earlier?.attempt ?? 0) + 1;
    consumer.delivered = Math.max(consumer.delivered, sequence);
    unacknowledged.set(sequence, { attempt });
    this.acknowledge(name, sequence, 'working');
    return { ...stored, attempt, receipt: '' };
  }

  acknowledge(name: string, sequence: number, how: Acknowledgement): void {
    const consumer = this.consumers.get(name);
    const entry = consumer?.unacknowledged.get(sequence);
    if (!consumer || !entry) return;
    entry.timer?.cancel();
    if (how === 'done') {
      consumer.unacknowledged.delete(sequence);
      this.notify();
      return;
    }
    entry.timer = this.timers.after(how === 'working' ? consumer.ackWaitMs : how, () => {
      entry.timer = undefined;
      this.notify();
    });
  }

  /** The broker stops: whatever is unacknowledged is redelivered when it is back. */
  suspend(): void {
    for (const { unacknowledged } of this.consumers.values())
      for (const entry of unacknowledged.values()) {
        entry.timer?.cancel();
        entry.timer = undefined;
      }
    this.notify();
  }

  private notify(): void {
    for (const listener of [...this.listeners]) listener();
  }

  /** Returns the consumer that is furthest behind. */
  private removeAcknowledged(): string | undefined {
    const [slowest] = [...this.consumers]
      .map(([name, { delivered, unacknowledged }]) => ({
        name,
        needs: Math.min(delivered + 1, ...unacknowledged.keys()),
      }))
      .sort((a, b) => a.needs - b.needs);
    for (const { sequence, id, data } of this.events.values()) {
      if (!slowest || sequence >= slowest.needs) break;
      this.events.delete(sequence);
      this.sequences.delete(id);
      this.bytes -= data.length + overheadBytes;
    }
    return slowest?.name;
  }
}
