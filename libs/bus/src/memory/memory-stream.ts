import type { Timer, Timers } from '@orrery/runtime';
import {
  type Acknowledgement,
  type Delivery,
  type Failure,
  type StoredEvent,
  StreamFullError,
  type StreamState,
} from '../streams/streams.ts';

/** About what JetStream stores beside an event's data. */
const overheadBytes = 120;

interface Unacknowledged {
  readonly attempt: number;
  timer?: Timer | undefined;
}

interface Consumer {
  ackWaitMs: number;
  delivered: number;
  deliveries: number;
  /** The unacknowledged sequences that are due for a redelivery. */
  readonly due: Set<number>;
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

  append(event: string, data: Uint8Array, id: string, failure?: Failure, metadata?: string): number {
    const known = this.sequences.get(id);
    if (known) return known;
    const fits = () => this.bytes + sizeOf({ data, metadata }) <= this.bytesMax;
    const slowest = fits() ? undefined : this.removeAcknowledged();
    if (!fits()) throw new StreamFullError(this.name, slowest);
    const sequence = ++this.last;
    this.events.set(sequence, { event, data, sequence, id, failure, metadata });
    this.sequences.set(id, sequence);
    this.bytes += sizeOf({ data, metadata });
    this.notify();
    return sequence;
  }

  read(after: number, count: number): StoredEvent[] {
    const events: StoredEvent[] = [];
    const from = Math.max(after + 1, this.first);
    for (let sequence = this.last; sequence >= from && events.length < count; sequence--) {
      const found = this.events.get(sequence);
      if (found) events.push(found);
    }
    return events.reverse();
  }

  peek(after: number): StoredEvent | undefined {
    let sequence = Math.max(after + 1, this.first);
    while (sequence < this.last && !this.events.has(sequence)) sequence++;
    return this.events.get(sequence);
  }

  state(): StreamState {
    const { name, first, last, events } = this;
    const counts = new Map<string, number>();
    for (const { event } of events.values()) counts.set(event, (counts.get(event) ?? 0) + 1);
    const consumers = [...this.consumers].map(([name, { delivered, deliveries, unacknowledged }]) => ({
      name,
      delivered,
      acknowledged: (unacknowledged.keys().next().value ?? delivered + 1) - 1,
      deliveries,
      pending: last - delivered,
      unacknowledged: unacknowledged.size,
      isPulling: false,
    }));
    return {
      name,
      count: events.size,
      counts: Object.fromEntries(counts),
      first,
      last,
      fill: this.bytes / this.bytesMax,
      consumers,
    };
  }

  deleteEvent(sequence: number): void {
    const found = this.events.get(sequence);
    if (!found) return;
    this.events.delete(sequence);
    this.sequences.delete(found.id);
    this.bytes -= sizeOf(found);
  }

  deleteConsumer(name: string): void {
    for (const { timer } of this.consumers.get(name)?.unacknowledged.values() ?? []) timer?.cancel();
    this.consumers.delete(name);
  }

  ensureConsumer(name: string, ackWaitMs: number): void {
    const fresh = { delivered: this.first - 1, deliveries: 0, due: new Set<number>(), unacknowledged: new Map() };
    this.consumers.set(name, { ...fresh, ...this.consumers.get(name), ackWaitMs });
  }

  take(name: string): Delivery | undefined {
    const consumer = this.consumers.get(name);
    if (!consumer) return undefined;
    const { unacknowledged } = consumer;
    const [sequence = consumer.delivered + 1] = consumer.due;
    const stored = this.events.get(sequence);
    if (!stored) return undefined;
    const attempt = (unacknowledged.get(sequence)?.attempt ?? 0) + 1;
    consumer.deliveries++;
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
    consumer.due.delete(sequence);
    if (how === 'done') {
      consumer.unacknowledged.delete(sequence);
      this.notify();
      return;
    }
    entry.timer = this.timers.after(how === 'working' ? consumer.ackWaitMs : how, () => {
      consumer.due.add(sequence);
      this.notify();
    });
  }

  /** The broker stops: whatever is unacknowledged is redelivered when it is back. */
  suspend(): void {
    for (const { unacknowledged, due } of this.consumers.values())
      for (const [sequence, entry] of unacknowledged) {
        entry.timer?.cancel();
        due.add(sequence);
      }
    this.notify();
  }

  private get first(): number {
    return this.events.keys().next().value ?? this.last + 1;
  }

  private notify(): void {
    for (const listener of [...this.listeners]) listener();
  }

  /** Returns the consumer that is furthest behind. */
  private removeAcknowledged(): string | undefined {
    const [slowest] = [...this.consumers]
      .map(([name, { delivered, unacknowledged }]) => ({
        name,
        needs: unacknowledged.keys().next().value ?? delivered + 1,
      }))
      .sort((a, b) => a.needs - b.needs);
    for (const sequence of this.events.keys()) {
      if (!slowest || sequence >= slowest.needs) break;
      this.deleteEvent(sequence);
    }
    return slowest?.name;
  }
}

function sizeOf({ data, metadata = '' }: Pick<StoredEvent, 'data' | 'metadata'>): number {
  return data.length + metadata.length + overheadBytes;
}
