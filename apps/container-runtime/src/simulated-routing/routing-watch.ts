import { Startup } from '@orrery/service';
import { aborted } from '../simulated/shell/perform-command.ts';
import type { RoutingObjects } from './watch-routing.ts';

/** Starts informers, which run until `startup` stops. */
export type RoutingSource = (startup: Startup) => Promise<RoutingObjects>;

/** One set of informers for all runtimes of a process. They start with the first connection, from the oldest source that is still there. */
export class RoutingWatch {
  /** Outlast their source, so that a connection that is under way does not lose them. */
  objects: RoutingObjects | undefined;
  private readonly sources = new Set<RoutingSource>();
  private current:
    | { readonly source: RoutingSource; readonly startup: Startup; readonly synced: Promise<void> }
    | undefined;

  /** The returned function removes the source, and stops its informers. */
  add(source: RoutingSource): () => Promise<void> {
    this.sources.add(source);
    return async () => {
      this.sources.delete(source);
      if (this.current?.source === source) await this.stopCurrent();
    };
  }

  /** After a failure all hosts are unknown, which scripts report, and the next call tries again. */
  synced(): Promise<void> {
    const [source] = this.sources;
    if (source && !this.current) {
      const startup = new Startup();
      this.current = { source, startup, synced: this.watch(source, startup) };
    }
    return this.current?.synced ?? Promise.resolve();
  }

  stop(): Promise<void> {
    this.sources.clear();
    return this.stopCurrent();
  }

  private async watch(source: RoutingSource, startup: Startup): Promise<void> {
    // The informers of a runtime that was killed never settle.
    const objects = await Promise.race([source(startup), aborted(startup.signal)]).catch(() => undefined);
    if (startup.signal.aborted) return this.synced();
    if (objects) this.objects = objects;
    else await this.stopCurrent();
  }

  private async stopCurrent(): Promise<void> {
    const { current } = this;
    this.current = undefined;
    await current?.startup.stop();
  }
}
