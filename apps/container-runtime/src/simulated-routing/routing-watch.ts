import { Startup } from '@orrery/service';
import type { RoutingObjects } from './watch-routing.ts';

/** The informers that simulated connections need. They start with the first connection. */
export class RoutingWatch {
  objects: RoutingObjects | undefined;
  private current: { readonly startup: Startup; readonly synced: Promise<void> } | undefined;
  private isStopped = false;

  /** `source` starts informers, which run until `startup` stops. */
  constructor(private readonly source: (startup: Startup) => Promise<RoutingObjects>) {}

  /** After a failure all hosts are unknown, which scripts report, and the next call tries again. */
  synced(): Promise<void> {
    if (!this.current && !this.isStopped) {
      const startup = new Startup();
      this.current = { startup, synced: this.watch(startup) };
    }
    return this.current?.synced ?? Promise.resolve();
  }

  stop(): Promise<void> {
    this.isStopped = true;
    return this.stopCurrent();
  }

  private async watch(startup: Startup): Promise<void> {
    const objects = await this.source(startup).catch(() => undefined);
    if (objects) this.objects = objects;
    else await this.stopCurrent();
  }

  private async stopCurrent(): Promise<void> {
    const { current } = this;
    this.current = undefined;
    await current?.startup.stop();
  }
}
