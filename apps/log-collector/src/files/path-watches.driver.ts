import { type FSWatcher, watch } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Milliseconds } from '@orrery/runtime';
import type { PathWatch } from './log-files.ts';

/** Bounds the delay where inotify misses a change, such as the rename of a parent directory. */
const trustMax: Milliseconds = 60_000;
/** Node does not report an overflow of inotify's queue, which holds 16,384 events by default. After so many at once, others may have been dropped. */
const burstMax = 1_000;

/** Watches that end with their first event, so that a busy file does not wake the process for each write. */
class PathWatches {
  /** Those without an event so far. */
  private readonly quiet = new Set<FSWatcher>();
  private trustedSince: Milliseconds = performance.now();
  /** Events in this turn of the event loop. */
  private burst = 0;
  /** Only inotify queues an event before the write returns. False also for a while after the host's limit was reached. */
  private isAvailable = process.platform === 'linux';

  add(path: string): PathWatch | undefined {
    if (!this.isAvailable) return undefined;
    try {
      const changed = () => this.changed(watcher);
      const watcher: FSWatcher = watch(path, { persistent: false }, changed).on('error', changed);
      this.quiet.add(watcher);
      return { isQuiet: () => this.quiet.has(watcher), close: () => this.close(watcher) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.isAvailable = false;
      return undefined;
    }
  }

  async catchUp(): Promise<void> {
    if (performance.now() - this.trustedSince >= trustMax) this.distrustAll();
    if (this.quiet.size === 0) return;
    // The event loop polls for I/O between the two.
    await nextTurn();
    await nextTurn();
  }

  private changed(watcher: FSWatcher): void {
    if (this.burst === 0) setImmediate(() => this.endBurst());
    this.burst += 1;
    // Not at once: its other queued events count too.
    if (this.quiet.delete(watcher)) setImmediate(() => watcher.close());
  }

  private endBurst(): void {
    if (this.burst >= burstMax) this.distrustAll();
    this.burst = 0;
  }

  private distrustAll(): void {
    for (const watcher of this.quiet) this.close(watcher);
    this.trustedSince = performance.now();
    this.isAvailable = process.platform === 'linux';
  }

  private close(watcher: FSWatcher): void {
    if (this.quiet.delete(watcher)) watcher.close();
  }
}

/** A process has one inotify queue. */
export const pathWatches = new PathWatches();
