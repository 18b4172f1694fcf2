import type { Host, Milliseconds } from '@orrery/runtime';
import { type Part, Startup } from '@orrery/service';

/** After this, the log says which part the launcher waits for. */
const slowAfter: Milliseconds = 10_000;

/** In the order of their start. A launcher that lacks a duty has no part under its name. */
export type NamedParts = Readonly<Record<string, Part | undefined>>;

/** Starts and stops the parts of a launcher, and knows by name which one it waits for. */
export class PartList {
  readonly startup = new Startup();
  private readonly waits = new Set<{ readonly part: string; readonly step: keyof Part }>();

  constructor(private readonly host: Pick<Host, 'timers' | 'logger'>) {}

  /** Throws as `Startup.run` does. */
  async start(parts: NamedParts): Promise<void> {
    for (const [name, part] of Object.entries(parts))
      if (part)
        await this.startup.run({
          start: () => this.run(name, part, 'start'),
          stop: () => this.run(name, part, 'stop'),
        });
  }

  /** For the message of a timeout: a line for each part whose start or stop is under way. */
  obstacles(): string[] {
    return [...this.waits].map(({ part, step }) => `the launcher: waiting for its part "${part}" to ${step}`);
  }

  private async run(name: string, part: Part, step: keyof Part): Promise<void> {
    const { timers, logger } = this.host;
    const wait = { part: name, step };
    const timer = timers.after(slowAfter, () => logger.info('waiting for a part', wait));
    this.waits.add(wait);
    try {
      await part[step]?.();
    } catch (error) {
      // A stop interrupts a start.
      if (step === 'stop' || !this.startup.signal.aborted) logger.warn('part failed', { ...wait, error });
      throw error;
    } finally {
      timer.cancel();
      this.waits.delete(wait);
    }
  }
}
