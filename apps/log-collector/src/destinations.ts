import { SystemTimers } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';
import type { Destination } from './destinations/destination.ts';
import type { HttpTarget } from './destinations/http-target.ts';
import { runIdOf } from './destinations/run-id.driver.ts';
import type { LogCollectorConfig } from './log-collector-config.ts';
import { RecentLogs } from './recent/recent-logs.ts';

/** The destinations that `config` names. The code of each is loaded only where it is used. */
export async function destinationsOf(config: LogCollectorConfig, context: ServiceContext): Promise<Destination[]> {
  const { elasticsearch, otlp, loki, recentBytesMax = 64 * 2 ** 20 } = config;
  const { host } = context;
  // Virtual time would pass a request's deadline while it is under way.
  const outside = { timers: new SystemTimers() };
  const endpointOf = async (target: HttpTarget) =>
    new (await import('./destinations/http-endpoint.driver.ts')).HttpEndpoint(target, outside);
  const destinations: Destination[] = [];
  if (recentBytesMax > 0) destinations.push(new RecentLogs(context, recentBytesMax));
  if (elasticsearch) {
    const { Elasticsearch } = await import('./destinations/elasticsearch.ts');
    destinations.push(new Elasticsearch(await endpointOf(elasticsearch), elasticsearch.index, await runIdOf(host)));
  }
  if (otlp)
    destinations.push(new (await import('./destinations/otlp.ts')).Otlp(await endpointOf(otlp), await runIdOf(host)));
  if (loki) destinations.push(new (await import('./destinations/loki.ts')).Loki(await endpointOf(loki)));
  return destinations;
}
