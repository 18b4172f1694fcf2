import { errorMessage, parseTime } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';
import type { Delivery, Destination } from '../destinations/destination.ts';
import type { LogRecord } from '../records/log-record.ts';
import { RecentStore } from './recent-store.ts';
import { Rewinds } from './rewinds.ts';
import { SearchServer } from './search-server.ts';

/** The destination that `orrery logs` and the dashboard search. */
export class RecentLogs implements Destination {
  readonly name = 'recent';
  problem: string | undefined;
  private readonly store: RecentStore;
  private readonly rewinds: Rewinds;
  private readonly server: SearchServer;

  constructor(context: ServiceContext, bytesMax: number) {
    const { host } = context;
    this.store = new RecentStore(host.disk, bytesMax, host.logger);
    this.rewinds = new Rewinds(host);
    this.server = new SearchServer(this.store, context, this.rewinds);
  }

  async start(): Promise<void> {
    await this.rewinds.load();
    await this.server.start();
  }

  async send(records: readonly LogRecord[]): Promise<Delivery> {
    this.checkClock();
    try {
      await this.store.send(records);
      this.problem = undefined;
    } catch (error) {
      this.problem = `cannot store recent logs: ${errorMessage(error)}`;
      throw error;
    }
    let latest = '';
    for (const { time } of records) if (time > latest) latest = time;
    this.rewinds.observe(this.store.end, parseTime(latest));
    return {};
  }

  checkClock(): void {
    this.rewinds.observe(this.store.end);
  }

  async stop(): Promise<void> {
    await this.server.stop().finally(() => Promise.all([this.store.stop(), this.rewinds.stop()]));
  }
}
