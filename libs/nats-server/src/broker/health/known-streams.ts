import { streamKeyOf } from '@orrery/bus';
import type { Disk, Logger } from '@orrery/runtime';
import type { UnitHealth } from '@orrery/service';
import type { EventReplica } from '../../server/jet-stream-report.ts';
import { type SequenceRanges, unionOf, without } from '../../stream-files/sequence-ranges.ts';
import type { KnownStream, MergedStream } from '../../stream-rebuild/merge-copies.ts';

const file = 'event-streams.json';
/** A message names no more of a stream's losses; the log has them all. */
const rangesShownMax = 5;

interface Known extends KnownStream {
  /** When the last event was stored. */
  readonly lastTime?: string | undefined;
  /** Events that no copy has. */
  readonly lost?: SequenceRanges | undefined;
  /** Those of `lost` that a user has acknowledged. */
  readonly acknowledged?: SequenceRanges | undefined;
}

/** Events of one stream that no copy has. */
interface EventLoss {
  readonly stream: string;
  readonly sequences: SequenceRanges;
}

/** How far each event stream has come. It is stored outside JetStream's data, so that a loss of that is noticed. */
export class KnownStreams {
  private readonly streams = new Map<string, Known>();
  private saved = '{}';
  private saving = Promise.resolve();

  /** `syncStream` comes before each save: a power failure must not take back an event that the file has counted. */
  constructor(
    private readonly disk: Disk,
    private readonly logger: Logger,
    private readonly syncStream?: (stream: string) => Promise<unknown>,
  ) {}

  /** By the name of the stream. */
  get all(): ReadonlyMap<string, Known> {
    return this.streams;
  }

  /** For `orrery status`: with the losses that have not been acknowledged. */
  withLosses(health: UnitHealth): UnitHealth {
    const texts = this.openLosses().map(({ stream, sequences }) => {
      const ranges = sequences.slice(0, rangesShownMax).map(({ from, to }) => `from #${from} to #${to}`);
      const more = sequences.length > rangesShownMax ? `, and more up to #${sequences.at(-1)?.to}` : '';
      return `the stream ${stream} has lost events ${ranges.join(', ')}${more}; to accept that, run orrery events acknowledge-loss ${stream}`;
    });
    if (texts.length === 0) return health;
    return { ...health, hasLostEvents: true, message: [health.message || [], texts].flat().join('; ') };
  }

  losses(stream: string): SequenceRanges {
    return this.streams.get(stream)?.lost ?? [];
  }

  unacknowledgedLosses(stream: string): SequenceRanges {
    return without(this.losses(stream), this.streams.get(stream)?.acknowledged ?? []);
  }

  lose(stream: string, sequences: SequenceRanges): void {
    const added = without(sequences, this.losses(stream));
    for (const range of added) this.logger.error('stored events lost', { stream: streamKeyOf(stream).name, ...range });
    if (added.length > 0) this.change(stream, { lost: unionOf([...this.losses(stream), ...added]) });
  }

  /** A copy has turned up. */
  recover(stream: string, sequences: SequenceRanges): void {
    if (this.losses(stream).length > 0) this.change(stream, { lost: without(this.losses(stream), sequences) });
  }

  /** `name`: as users know the stream. Returns what had not been acknowledged yet. */
  async acknowledgeLoss(name: string): Promise<SequenceRanges> {
    const loss = this.openLosses().find(({ stream }) => stream === name);
    for (const [stream, { lost }] of this.streams)
      if (streamKeyOf(stream).name === name) this.change(stream, { acknowledged: lost });
    await this.save();
    return loss?.sequences ?? [];
  }

  /** A consumer may have passed over an event. */
  redeliver(stream: string, redelivers = true): void {
    if (redelivers) this.logger.warn('consumers get all events again', { stream: streamKeyOf(stream).name });
    this.change(stream, { redelivers });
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
  save(): Promise<void> {
    this.saving = this.saving.then(() => this.write());
    return this.saving;
  }

  private async write(): Promise<void> {
    const text = JSON.stringify(Object.fromEntries(this.streams));
    if (text === this.saved) return;
    try {
      await Promise.all([...this.streams.keys()].map((stream) => this.syncStream?.(stream)));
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
      this.change(stream, { lastSequence, gaps, lastTime: undefined, redelivers: undefined });
      this.lose(stream, lost);
    }
    return this.save();
  }

  private openLosses(): EventLoss[] {
    return [...this.streams.keys()]
      .map((stream) => ({ stream: streamKeyOf(stream).name, sequences: this.unacknowledgedLosses(stream) }))
      .filter(({ sequences }) => sequences.length > 0);
  }

  private change(stream: string, fields: Partial<Known>): void {
    this.streams.set(stream, { lastSequence: 0, ...this.streams.get(stream), ...fields });
  }
}
