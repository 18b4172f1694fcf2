import { formatMicroTime, type Host, type Milliseconds } from '@orrery/runtime';
import { clockTolerance } from '../records/record-times.ts';

/** The lines before `position` that are later than `after` were ahead of the clock. */
interface Rewind {
  readonly position: number;
  readonly after: string;
}

const path = 'rewinds.json';
/** Beyond it the oldest is forgotten, and its lines are sorted by their time again. */
const rewindsMax = 256;

/** Remembers where the cluster's clock went back, as in a restore, so that the discarded lines do not pass for the newest. */
export class Rewinds {
  private rewinds: readonly Rewind[] = [];
  /** The latest time of a stored line that no rewind covers. */
  private latest: Milliseconds = 0;
  private saving: Promise<unknown> = Promise.resolve();

  constructor(private readonly host: Pick<Host, 'clock' | 'disk' | 'logger'>) {}

  async load(): Promise<void> {
    const bytes = await this.host.disk.readFile(path);
    try {
      if (bytes) this.rewinds = [...JSON.parse(new TextDecoder().decode(bytes))];
    } catch (error) {
      this.host.logger.warn('damaged list of clock rewinds ignored', { path, error });
    }
  }

  /** `position` is the store's end, and `stored` the latest time of the lines that were added since the last call. */
  observe(position: number, stored: Milliseconds = 0): void {
    const now = this.host.clock.now();
    this.latest = Math.max(this.latest, stored);
    if (this.latest <= now + clockTolerance) return;
    this.latest = now;
    const after = formatMicroTime(now);
    this.rewinds = [...this.rewinds.filter((other) => other.after < after), { position, after }].slice(-rewindsMax);
    this.saving = this.saving.then(() => this.save());
  }

  /** Lines at `position` that are later than the result were ahead of the clock. */
  limitAt(position: number): string | undefined {
    return this.rewinds.find((rewind) => position < rewind.position)?.after;
  }

  async stop(): Promise<void> {
    await this.saving;
  }

  private save(): Promise<void> {
    const { disk, logger } = this.host;
    return disk
      .writeFile(path, Buffer.from(JSON.stringify(this.rewinds)))
      .catch((error: unknown) => logger.warn('clock rewind not saved', { error }));
  }
}
