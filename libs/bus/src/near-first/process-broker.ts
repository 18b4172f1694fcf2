import type { LogOptions } from '../bus.ts';
import { MemoryBroker } from '../memory/memory-broker.ts';
import { SharedLogEnd } from './shared-log-end.ts';

/** What the `NearFirstBus`es of one process have in common. */
export class ProcessBroker extends MemoryBroker {
  private readonly logEnds = new Map<string, SharedLogEnd>();

  logEnd(name: string, options: LogOptions): SharedLogEnd {
    return this.logEnds.getOrInsertComputed(name, () => new SharedLogEnd(name, options, this.payloadBytesMax));
  }

  override expireLogs(): void {
    for (const end of this.logEnds.values()) end.expire();
  }
}
