import { isRecord } from '@orrery/api/objects';
import { DiskFullError, type Host, type Milliseconds, tryParseJson } from '@orrery/runtime';
import type { Segment } from './segment.ts';

/** The real time at which each segment began, by its name. */
const startsFile = 'segment-starts.json';

/** The ages of segments in real time. Their own times are the cluster's, which do only where its clock cannot be changed. */
export class SegmentAges {
  private starts = new Map<string, Milliseconds>();

  constructor(private readonly host: Pick<Host, 'disk' | 'clock' | 'real'>) {}

  /** A segment that the file does not list keeps the age that it has by the cluster's clock. */
  async open(segments: readonly Segment[]): Promise<void> {
    const { disk, clock, real } = this.host;
    if (real === undefined) return;
    const saved = tryParseJson(Buffer.from((await disk.readFile(startsFile)) ?? []).toString());
    for (const { name, first } of segments) {
      const start = isRecord(saved) && saved[name];
      const estimate = real.clock.now() - Math.max(0, clock.now() - first.timeMs);
      this.starts.set(name, typeof start === 'number' ? start : estimate);
    }
    if (segments.length > 0) await this.save(segments);
  }

  /** The last of them has just begun. */
  async noteNewest(segments: readonly Segment[]): Promise<void> {
    const [{ real }, newest] = [this.host, segments.at(-1)];
    if (real === undefined || newest === undefined) return;
    this.starts.set(newest.name, real.clock.now());
    await this.save(segments);
  }

  /** Of the segment that is being written. */
  durationOf(segment: Segment): Milliseconds {
    return this.sinceStart(segment) ?? segment.last.timeMs - segment.first.timeMs;
  }

  /** The time since the end of a sealed segment. */
  ageOf(segment: Segment, next: Segment): Milliseconds {
    return this.sinceStart(next) ?? this.host.clock.now() - segment.last.timeMs;
  }

  private sinceStart({ name }: Segment): Milliseconds | undefined {
    const now = this.host.real?.clock.now();
    return now === undefined ? undefined : now - (this.starts.get(name) ?? now);
  }

  private async save(segments: readonly Segment[]): Promise<void> {
    this.starts = new Map([...this.starts].filter(([name]) => segments.some((one) => one.name === name)));
    try {
      await this.host.disk.writeFile(startsFile, Buffer.from(JSON.stringify(Object.fromEntries(this.starts))));
    } catch (error) {
      // Retention must still run, since it makes room. The next segment saves the file again.
      if (!(error instanceof DiskFullError)) throw error;
    }
  }
}
