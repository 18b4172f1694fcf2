import { BusApiClient } from '@orrery/client';
import type { ClusterLauncher } from '@orrery/cluster';
import { type LogPage, type LogQuery, LogQueryError, LogSearch, nodesToSearch } from '@orrery/log-search';
import type { Host } from '@orrery/runtime';
import { AdminStream } from '../../admin/admin-stream.driver.ts';

export interface RelayedSearch {
  readonly query: LogQuery;
  readonly follow: boolean;
}

export type RelayedPage = (LogPage & { readonly nodes: number }) | { readonly invalid: string };

/** The launcher's response to `/logs/SEARCH`: it searches on its bus, which may be inside its process. */
export function relaySearch(
  launcher: ClusterLauncher,
  host: Host,
  { query, follow }: RelayedSearch,
): AdminStream<RelayedPage> {
  const { bus, subjects } = launcher;
  const api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers });
  const planned = launcher.allUnits.flatMap(({ instance }) => /^log-collector-(.+)/.exec(instance)?.[1] ?? []);
  let known: readonly string[] = [];
  const nodes = async () => (known = await nodesToSearch(api, planned, host.timers));
  const search = new LogSearch({ bus, subjects, host, nodes });
  return new AdminStream(async ({ send, drained, signal }) => {
    const relay = (page: LogPage) => {
      send({ ...page, nodes: query.node ? 1 : known.length });
      return drained();
    };
    try {
      await (follow ? search.follow(query, signal, relay) : relay(await search.search(query, signal)));
    } catch (error) {
      if (!(error instanceof LogQueryError)) throw error;
      send({ invalid: error.message });
    }
  });
}
