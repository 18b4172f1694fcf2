import { type EventReplica, type KnownStream, type MergedStream, streamKeyOf } from '@orrery/bus';
import type { Disk, Logger } from '@orrery/runtime';

const file = 'event-streams.json';

interface Known extends KnownStream {
  /** When the last event was stored. */
  readonly lastTime?: string | undefined;
}

/** How far each event stream has come. It is stored outside JetStream's data, so that a loss of that is noticed. */
export class KnownStreams {
  private readonly streams = new Map<string, Known>();
  private readonly losses = new Map<string, string>();
  private saved = '{}';

  constructor(
    private readonly disk: Disk,
    private readonly logger: Logger,
  ) {}

  /** By the name of the stream. */
  get all(): ReadonlyMap<string, Known> {
    return this.streams;
  }

  /** Since the launcher's start, for `orrery status`. Empty where there was none. */
  get lossMessage(): string {
    return [...this.losses.values()].join('; ');
  }

  async load(): Promise<void> {
    try {
      this.saved = Buffer.from((await this.disk.readFile(file)) ?? this.saved).toString();
      for (const [stream, known] of Object.entries<Known>(JSON.parse(this.saved)))
        if (Number.isSafeInteger(known.lastSequence)) this.streams.set(stream, known);
    } catch (error) {
      this.logger.warn('last sequences of the event streams not read', { file, error });
    }
  }

  /** On a full disk, a later call writes it. */
  async save(): Promise<void> {
    const text = JSON.stringify(Object.fromEntries(this.streams));
    if (text === this.saved) return;
    try {
      await this.disk.writeFile(file, Buffer.from(text));
      this.saved = text;
    } catch (error) {
      this.logger.debug('last sequences of the event streams not saved', { error });
    }
  }

  record({ stream, lastSequence, lastTime }: EventReplica): void {
    const known = this.streams.get(stream);
    if (lastSequence > (known?.lastSequence ?? 0)) this.streams.set(stream, { ...known, lastSequence, lastTime });
  }

  /** A sequence may mean two events, so the stream is due for a rebuild. */
  distrust(stream: string, seen?: readonly EventReplica[]): void {
    const known = this.streams.get(stream);
    if (known?.redelivers) return;
    this.logger.error('event stream diverged: sequences may have been used twice', {
      stream: streamKeyOf(stream).name,
      known,
      seen: seen?.map(({ lastSequence, lastTime, gaps }) => ({ lastSequence, lastTime, gaps })),
    });
    this.streams.set(stream, { lastSequence: 0, ...known, redelivers: true });
  }

  rebuilt(streams: ReadonlyMap<string, MergedStream>): Promise<void> {
    for (const [stream, { lastSequence, gaps, lost }] of streams) {
      const { name } = streamKeyOf(stream);
      this.streams.set(stream, { lastSequence, gaps });
      if (!lost) continue;
      this.logger.error('stored events lost', { stream: name, ...lost });
      this.losses.set(stream, `the stream ${name} has lost events from #${lost.from} to #${lost.to}`);
    }
    return this.save();
  }
}
