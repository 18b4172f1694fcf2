import { isEncrypted, spliceResourceVersion, storageKeyOf } from '@orrery/api';
import { type Bus, type FollowOptions, type Log, type LogEntry, LogExpiredError, type LogOptions } from '@orrery/bus';
import { encodeMessage, registryv1 } from '@orrery/proto';
import { type ObjectVault, UntransformableObjectError } from './object-vault.ts';

/** The same bus, but the objects in its registry log are in plain text for whoever follows the log through it. Nothing else of it changes. */
export function withRevealedLog(bus: Bus, vault: ObjectVault): Bus {
  return {
    publish: (subject, data) => bus.publish(subject, data),
    subscribe: (subject, handler, options) => bus.subscribe(subject, handler, options),
    request: (subject, data, options) => bus.request(subject, data, options),
    requestMany: (subject, data, options) => bus.requestMany(subject, data, options),
    serve: (subject, handler, options) => bus.serve(subject, handler, options),
    serveMany: (subject, handler, options) => bus.serveMany(subject, handler, options),
    log: async (name: string, options: LogOptions) => new RevealedRegistryLog(await bus.log(name, options), vault),
    onReconnect: (listener) => bus.onReconnect(listener),
    flush: () => bus.flush(),
    close: () => bus.close(),
  };
}

/** An object in the log cannot be decrypted: the follower has to list again. */
class UnreadableEntryError extends LogExpiredError {
  constructor(revision: number, cause: UntransformableObjectError) {
    super(revision, 0);
    this.message = cause.message;
    this.cause = cause;
  }
}

class RevealedRegistryLog implements Log {
  constructor(
    private readonly log: Log,
    private readonly vault: ObjectVault,
  ) {}

  append(entry: LogEntry, previous: number): Promise<void> {
    return this.log.append(entry, previous);
  }

  lastPosition(): Promise<number> {
    return this.log.lastPosition();
  }

  entryAt(position: number): Promise<LogEntry | undefined> {
    return this.log.entryAt(position);
  }

  firstPosition(): Promise<number> {
    return this.log.firstPosition();
  }

  /**
   * An object that cannot be decrypted makes the follower list again: by then the object may be gone, as when somebody has
   * removed it from the store by hand.
   */
  async *follow(options: FollowOptions): AsyncIterable<LogEntry> {
    for await (const entry of this.log.follow(options)) {
      const event = registryv1.Event.decode(entry.data);
      yield isEncrypted(event.object) ? { ...entry, data: await this.revealed(event) } : entry;
    }
  }

  /** `previous` is left out: nobody who reads the log this way looks at it. */
  private async revealed(event: registryv1.Event): Promise<Uint8Array> {
    const { revision } = event;
    try {
      const { data } = await this.vault.reveal(storageKeyOf(event), event.object);
      const object = spliceResourceVersion(data, revision);
      return encodeMessage(registryv1.Event, { ...event, object, previous: new Uint8Array(0) });
    } catch (cause) {
      if (!(cause instanceof UntransformableObjectError)) throw cause;
      throw new UnreadableEntryError(revision, cause);
    }
  }
}
