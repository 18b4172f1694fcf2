import { type ApiObject, expired, toApiError } from '@orrery/api/objects';
import type { WatchEvent } from '@orrery/client';
import type { Host, Milliseconds } from '@orrery/runtime';

type Event = WatchEvent<ApiObject>;
type ObjectEvent = Exclude<Event, { type: 'ERROR' }>;

/** Between events that come a second time, so that a controller acts on each. */
const repeatInterval: Milliseconds = 50;

/** A watch whose events come late, twice, or not at all. Its queue is bounded by the writes that a trial allows. */
export class FaultyWatch {
  private readonly queue: { readonly event: Event | undefined; readonly dueAt: Milliseconds }[] = [];
  private arrived = Promise.withResolvers<void>();
  private recent: ObjectEvent[] = [];
  private hasMissed = false;
  private isOver = false;

  /** `delayOf` decides about each event. */
  constructor(
    private readonly host: Host,
    private readonly delayOf: () => Milliseconds | 'missed',
  ) {}

  /** Are there events that have yet to come? */
  get lags(): boolean {
    return !this.isOver && this.queue.length > 0;
  }

  async *events(source: AsyncIterable<Event>): AsyncIterable<Event> {
    void this.read(source);
    try {
      for (;;) {
        const [next] = this.queue;
        if (next === undefined) {
          this.arrived = Promise.withResolvers();
          await this.arrived.promise;
          continue;
        }
        const delay = next.dueAt - this.host.clock.monotonic();
        if (delay > 0) await this.host.timers.sleep(delay);
        if (next.event === undefined) return;
        yield next.event;
        this.queue.shift();
      }
    } finally {
      this.isOver = true;
    }
  }

  /** Ends a watch that has missed events, as a server does: the informer lists again, and sees only the last states. */
  expire(): void {
    if (this.hasMissed) this.push({ type: 'ERROR', object: expired('too old resource version').status }, 0);
  }

  /** Tells the events since `forget` once more, so that old states follow newer ones. A deleted object does not come back to life. */
  repeat(): void {
    const gone = new Set(this.recent.filter(({ type }) => type === 'DELETED').map(({ object }) => object.metadata.uid));
    const again = this.recent.filter(
      ({ type, object: { metadata } }) => type === 'DELETED' || metadata.deletionTimestamp || !gone.has(metadata.uid),
    );
    for (const [index, event] of again.entries()) this.push(event, index * repeatInterval);
  }

  forget(): void {
    this.recent = [];
  }

  private async read(source: AsyncIterable<Event>): Promise<void> {
    try {
      for await (const event of source) {
        if (this.isOver) return;
        if (event.type === 'ERROR') this.push(event, 0);
        else if (event.type !== 'BOOKMARK') this.take(event);
      }
      this.push(undefined, 0);
    } catch (error) {
      this.push({ type: 'ERROR', object: toApiError(error).status }, 0);
    }
  }

  private take(event: ObjectEvent): void {
    const delay = this.hasMissed ? 'missed' : this.delayOf();
    if (delay === 'missed') {
      this.hasMissed = true;
      return;
    }
    this.recent.push(event);
    this.push(event, delay);
  }

  private push(event: Event | undefined, delay: Milliseconds): void {
    // A copy, because a controller may change what it finds in its cache.
    this.queue.push({ event: structuredClone(event), dueAt: this.host.clock.monotonic() + delay });
    this.arrived.resolve();
  }
}
