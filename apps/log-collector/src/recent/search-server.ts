import { LogQueryError, logLinesMax } from '@orrery/log-search';
import { encodeMessage, logsv1 } from '@orrery/proto';
import { type ServiceContext, Startup } from '@orrery/service';
import { lineFilter } from './line-filter.ts';
import type { RecentStore } from './recent-store.ts';
import type { Rewinds } from './rewinds.ts';
import { StoreScan } from './store-scan.ts';

/** Followers included. */
const searchesMax = 64;

/** Serves the node's recent logs to `LogSearch` clients. */
export class SearchServer {
  private readonly startup = new Startup();
  private searches = 0;

  constructor(
    private readonly store: RecentStore,
    private readonly context: Pick<ServiceContext, 'bus' | 'subjects' | 'host' | 'instance'>,
    private readonly rewinds?: Rewinds,
  ) {}

  async start(): Promise<void> {
    const { bus, subjects, instance } = this.context;
    await this.startup.open(
      () => bus.serveMany(subjects.logs(instance), ({ data }, signal) => this.respond(data, signal)),
      (subscription) => subscription.stop(),
    );
  }

  async stop(): Promise<void> {
    await this.startup.stop();
  }

  private async *respond(data: Uint8Array, gone: AbortSignal): AsyncGenerator<Uint8Array> {
    if (this.searches >= searchesMax) throw new Error(`${searchesMax} searches are running already`);
    this.searches += 1;
    try {
      const signal = AbortSignal.any([gone, this.startup.signal]);
      for await (const batch of this.batches(logsv1.Query.decode(data), signal))
        yield encodeMessage(logsv1.Batch, batch);
    } catch (error) {
      if (!(error instanceof LogQueryError)) throw error;
      yield encodeMessage(logsv1.Batch, logsv1.Batch.fromPartial({ invalid: error.message }));
    } finally {
      this.searches -= 1;
    }
  }

  private async *batches(query: logsv1.Query, signal: AbortSignal): AsyncGenerator<logsv1.Batch> {
    const { timers } = this.context.host;
    this.rewinds?.observe(this.store.end);
    // Pages are separated by `until`, so with it lines are in the order of their times alone.
    const rewinds = query.until ? undefined : this.rewinds;
    const scan = new StoreScan(this.store, await lineFilter(query, timers), timers, signal, rewinds);
    const first =
      query.after === undefined
        ? await scan.newest(Math.min(query.limit, logLinesMax), query.since)
        : logsv1.Batch.fromPartial({ position: query.after });
    if (signal.aborted) throw new Error('it is stopping');
    yield first;
    if (query.follow) yield* scan.follow(first.position);
  }
}
