import type { ServiceContext } from '@orrery/service';
import type { Destination } from '../destinations/destination.ts';
import { RecentStore } from './recent-store.ts';
import { SearchServer } from './search-server.ts';

/** The destination that `orrery logs` and the dashboard search. */
export function recentLogs(context: ServiceContext, bytesMax: number): Destination {
  const store = new RecentStore(context.host.disk, bytesMax);
  const server = new SearchServer(store, context);
  return {
    name: 'recent',
    send: (records) => store.send(records),
    start: () => server.start(),
    stop: () => server.stop().finally(() => store.stop()),
  };
}
