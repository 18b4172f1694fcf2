import { BusApiClient } from '@orrery/client';
import type { ClusterLauncher } from '@orrery/cluster';
import {
  type LogPage,
  type LogQuery,
  LogQueryError,
  LogSearch,
  nodesToSearch,
  searchFailureOf,
} from '@orrery/log-search';
import type { Host } from '@orrery/runtime';
import { AdminStream } from '../../channels/admin/admin-stream.driver.ts';
import type { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';

export interface RelayedSearch {
  readonly query: LogQuery;
  readonly follow: boolean;
}

export type RelayedPage = (LogPage & { readonly nodes: number }) | { readonly invalid: string };

/** The launcher's response to `/logs/SEARCH`: it searches on its bus, which may be inside its process. */
export function relaySearch(
  launcher: Pick<ClusterLauncher, 'bus' | 'subjects'> & { readonly allUnits: readonly { instance: string }[] },
  host: Host,
  hosts: ClusterHosts,
  { query, follow }: RelayedSearch,
): AdminStream<RelayedPage> {
  const { bus, subjects } = launcher;
  const api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers });
  const planned = launcher.allUnits.flatMap(({ instance }) => /^log-collector-(.+)/.exec(instance)?.[1] ?? []);
  let known: readonly string[] = [];
  const nodes = async () =>
    (known = await nodesToSearch(api, [...planned, ...hosts.others().map(({ node }) => node)], host.timers));
  const search = new LogSearch({
    bus,
    subjects,
    host,
    nodes,
    elsewhere: (node, request, signal) => {
      const other = hosts.other(node);
      return other && batchesOf(other, request, signal);
    },
  });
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

/** What the log collector of another host responds to an `orrery.logs.v1.Query`. */
export async function* batchesOf(host: OtherHost, query: Uint8Array, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const request = ['log-batches', host.node, Buffer.from(query).toString('base64url')] as const;
  for await (const base64 of host.follow(request, signal)) yield Buffer.from(base64, 'base64url');
}

/** The launcher's response to that. */
export function relayBatches({ bus, subjects }: ClusterLauncher, node: string, base64: string): AdminStream<string> {
  return new AdminStream(async ({ send, drained, signal }) => {
    try {
      for await (const batch of bus.requestMany(subjects.logs(node), Buffer.from(base64, 'base64url'), { signal })) {
        send(Buffer.from(batch).toString('base64url'));
        await drained();
      }
    } catch (cause) {
      throw new Error(searchFailureOf(cause), { cause });
    }
  });
}
