import { type EagerIterator, forEachOf, type Producer, streamOf } from '@orrery/runtime';
import type { FollowOptions, Log, LogEntry, LogPosition } from '../bus.ts';
import { MemoryLog } from '../memory/memory-log.ts';
import type { LogConsumers } from '../messaging/log-consumers.ts';
import type { ProcessBroker } from './process-broker.ts';
import type { SharedLogEnd } from './shared-log-end.ts';

/**
 * A log of the broker whose followers get new entries straight from the writer, where that is a service of the same process. They need not wait for the
 * broker: a log's content at a position is the same whoever writes it, and however often.
 */
export class NearFirstLog implements Log {
  constructor(
    private readonly far: Log,
    private readonly end: SharedLogEnd,
    private readonly broker: ProcessBroker,
    private readonly closed: AbortSignal,
    private readonly consumers: LogConsumers,
  ) {}

  async append(entry: LogEntry, previous: LogPosition): Promise<void> {
    this.end.add(entry);
    await this.far.append(entry, previous);
  }

  async lastPosition(): Promise<LogPosition> {
    const last = await this.far.lastPosition();
    this.end.startBehind(last);
    return last;
  }

  entryAt(position: LogPosition): Promise<LogEntry | undefined> {
    return this.far.entryAt(position);
  }

  firstPosition(): Promise<LogPosition> {
    return this.far.firstPosition();
  }

  follow(options: FollowOptions): EagerIterator<LogEntry> {
    return streamOf(this.produce(options));
  }

  private *produce(options: FollowOptions): Producer<LogEntry> {
    const { end } = this;
    let { after } = options;
    let store = end.storeBehind(after);
    while (!store) {
      yield* forEachOf(this.far.follow({ ...options, after }), function* (entry) {
        yield { value: entry };
        after = entry.position;
        store = end.storeBehind(after);
        return store ? 'stop' : undefined;
      });
      if (options.signal.aborted || this.closed.aborted) return;
    }
    yield* new MemoryLog(this.broker, store, this.closed, this.consumers).produce({ ...options, after });
  }
}
