import type { Ids, Timers } from '@orrery/runtime';
import type { LogOptions, LogPosition } from '../bus.ts';
import { isJetStreamError, type JetStreamApi, type StreamConfig } from './jet-stream-api.ts';
import { BYTES_MIN, lacksRoom, type Room, withRoom } from './stream-room.ts';

/** Streams of one log differ in so many characters, which no two of them share. */
const SUFFIX_LENGTH = 12;
/** How often a stream is looked for again that another writer is making: for about five seconds. */
const MAKING_MAX = 16;

/** Another writer has begun the log anew at the same time, and was faster. */
export class LogTakenError extends Error {
  override readonly name = 'LogTakenError';
  constructor(readonly log: string) {
    super(`another writer has begun the log ${log}`);
  }
}

/**
 * Finds and makes the stream that is a log at the moment: the one that takes the log's subjects, of which the broker allows one at a time.
 *
 * Each stream has a name of its own, which is never used again. nats-server forgets a stream before it removes its files; a stream that is made
 * under the same name in between loses its files to that removal, and goes on as if it had them. Nobody can tell when the removal is done
 * except who has ordered it, and that may be an operator.
 *
 * Two writers need no turns. Should the broker let both make a stream at once, as some releases do, then the one whose name comes first is the log:
 * to every follower at once, and the writers delete the other.
 */
export class LogStream {
  constructor(
    private readonly log: string,
    private readonly options: LogOptions,
    private readonly jetStream: JetStreamApi,
    private readonly ids: Ids,
    private readonly timers: Timers,
    /** Servers that are to keep a copy. */
    private readonly replicas = () => 1,
  ) {}

  /** Name of the stream; `undefined` where there is none. */
  async find(): Promise<string | undefined> {
    const [name] = await this.inPlace();
    return name;
  }

  /** Is that the name of a stream of this log? Earlier releases have called the stream like the log. */
  isOurs(name: string): boolean {
    if (name === this.log) return true;
    const suffix = name.slice(this.log.length + 1);
    return name.startsWith(`${this.log}-`) && suffix.length === SUFFIX_LENGTH && !suffix.includes('-');
  }

  /** Makes a stream that begins at 1, unless there is one; its name. */
  async make(): Promise<string> {
    const backoff = this.jetStream.backoff();
    for (let attempt = 1; ; attempt += 1) {
      try {
        const found = (await this.single()) ?? (await this.makeFirst());
        await this.withRoom((room) => this.jetStream.updateStream(this.configOf(found, room)));
        return found;
      } catch (error) {
        if (!isTaken(error) || attempt > MAKING_MAX) throw error;
      }
      await this.timers.sleep(backoff.next());
    }
  }

  /**
   * Puts a stream that begins at `position` in the place of `old`; its name. It is made aside, where nobody finds it, because a follower that came before
   * the beginning is set would be led over the gap, and small, because the disk may have no room for two logs. Throws `LogTakenError`.
   */
  async replace(old: string | undefined, position: LogPosition): Promise<string> {
    const name = this.newName();
    const small = Math.min(BYTES_MIN, this.options.bytesMax);
    const create = () => this.withRoom((room) => this.jetStream.createStream(this.configOf(name, room, [name])), small);
    await create().catch(async (error: unknown) => {
      if (old === undefined || !(lacksRoom(error) || isJetStreamError(error, 'tooManyStreams'))) throw error;
      await this.jetStream.deleteStream(old);
      await create();
    });
    try {
      await this.jetStream.purge(name, position);
      if (old !== undefined) await this.jetStream.deleteStream(old);
      await this.withRoom((room) => this.jetStream.updateStream(this.configOf(name, room)));
    } catch (error) {
      await this.jetStream.deleteStream(name);
      throw isTaken(error) ? new LogTakenError(this.log) : error;
    }
    if ((await this.single()) !== name) throw new LogTakenError(this.log);
    await this.removeLeftovers(name);
    return name;
  }

  /** The name of the stream that counts then. */
  private async makeFirst(): Promise<string> {
    const name = this.newName();
    await this.withRoom((room) => this.jetStream.createStream(this.configOf(name, room)));
    const placed = (await this.single()) ?? name;
    await this.removeLeftovers(placed);
    return placed;
  }

  /** The stream that counts, the only one from now on. */
  private async single(): Promise<string | undefined> {
    const [name, ...others] = await this.inPlace();
    for (const other of others) await this.jetStream.deleteStream(other);
    return name;
  }

  /** Streams that take the log's subjects, the one that counts first. */
  private async inPlace(): Promise<string[]> {
    const names = await this.jetStream.streamNames(this.options.subjects[0]);
    return names.filter((name) => this.isOurs(name)).sort();
  }

  /** Streams that a writer has made aside before it died; one that is still at it loses to us. */
  private async removeLeftovers(placed: string): Promise<void> {
    for (const name of await this.jetStream.streamNames()) {
      if (name === placed || !this.isOurs(name)) continue;
      // Somebody else's stream may have such a name too, but not as its subject.
      if ((await this.jetStream.streamNames(name)).includes(name)) await this.jetStream.deleteStream(name);
    }
  }

  private newName(): string {
    return `${this.log}-${this.ids.suffix(SUFFIX_LENGTH)}`;
  }

  /** `make` asks for all bytes and replicas again. */
  private withRoom(change: (room: Room) => Promise<void>, bytesMax = this.options.bytesMax): Promise<void> {
    return withRoom({ bytesMax, replicas: this.replicas() }, change);
  }

  private configOf(name: string, { bytesMax, replicas }: Room, subjects = this.options.subjects): StreamConfig {
    return {
      name,
      subjects: [...subjects],
      retention: 'limits',
      discard: 'old',
      storage: 'file',
      num_replicas: replicas,
      max_bytes: bytesMax,
      // In nanoseconds; 0 is no limit.
      max_age: (this.options.ageMaxMs ?? 0) * 1_000_000,
    };
  }
}

/** Another writer's stream has the subjects, or it has deleted ours. */
function isTaken(error: unknown): boolean {
  return isJetStreamError(error, 'subjectsOverlap') || isJetStreamError(error, 'streamNotFound');
}
