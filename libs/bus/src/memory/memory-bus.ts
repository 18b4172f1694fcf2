import type { Log, LogOptions } from '../bus.ts';
import { WireBus, type WireBusParts } from '../messaging/wire-bus.ts';
import type { Streams } from '../streams/streams.ts';
import type { MemoryBroker } from './memory-broker.ts';
import { MemoryLog } from './memory-log.ts';
import { MemoryStreams } from './memory-streams.ts';
import type { MemoryWire } from './memory-wire.ts';

/** A connection to a `MemoryBroker`; made by its `connect`. */
export class MemoryBus extends WireBus {
  readonly streams: Streams;
  private readonly closed = new AbortController();

  constructor(
    parts: WireBusParts & { readonly wire: MemoryWire },
    private readonly broker: MemoryBroker,
  ) {
    super(parts);
    this.streams = new MemoryStreams(broker, parts.wire, this.closed.signal);
  }

  async log(name: string, options: LogOptions): Promise<Log> {
    this.mustBeOpen();
    return new MemoryLog(this.broker, this.broker.logStore(name, options), this.closed.signal, this.logConsumers);
  }

  protected override stopLogs(): void {
    this.closed.abort();
  }
}
