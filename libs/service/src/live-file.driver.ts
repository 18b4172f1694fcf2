import { watchFile } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Logger, Milliseconds } from '@orrery/runtime';
import type { ProcessFile } from './service-file.driver.ts';
import type { ServiceFile } from './service-file.ts';

/** Polled, because all containers of a user share a host's few inotify instances. */
const interval: Milliseconds = 1_000;

/** A process's configuration while its live values change. A file that cannot be used is logged, and changes nothing. */
export class LiveFile<Settings> {
  private last: ServiceFile<Settings>;

  constructor(
    private readonly source: ProcessFile<Settings>,
    private readonly logger: Logger,
  ) {
    this.last = source.file;
  }

  read(): ServiceFile<Settings> {
    try {
      this.last = this.source.live?.read() ?? this.last;
    } catch (error) {
      this.logger.warn('the live values cannot be read', { error });
    }
    return this.last;
  }

  /** Calls `take` whenever the settings differ from those that the service has. */
  watch(take: (settings: Settings) => void): void {
    const { file, live } = this.source;
    if (live === undefined) return;
    let taken = file.settings;
    const look = (): void => {
      const { settings } = this.read();
      if (isDeepStrictEqual(settings, taken)) return;
      try {
        take(settings);
        taken = settings;
        this.logger.info('took new live values');
      } catch (error) {
        this.logger.error('the live values cannot be used', { error });
      }
    };
    watchFile(live.path, { interval, persistent: false }, look);
    look();
  }
}
