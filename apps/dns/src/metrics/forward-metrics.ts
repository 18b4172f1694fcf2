import type { Clock, Milliseconds } from '@orrery/runtime';
import { Durations, exponentialBuckets, type MetricsRegistry, type Value } from '@orrery/service';
import { codeOf, codes } from '../messages/message-layout.ts';
import { rcodeLabel, serverLabels } from './coredns-labels.ts';

/** Queries for names outside the cluster, under the names of CoreDNS' plugins `cache` and `forward`. */
export class ForwardMetrics {
  readonly rejects: Value;
  private readonly requests: Value;
  private readonly misses: Value;
  private readonly hits: Record<'success' | 'denial', Value>;
  private readonly durations: Durations;

  constructor(registry: MetricsRegistry, clock: Clock) {
    const cache = (name: string, help: string, ...labels: string[]) =>
      registry.counter({ name: `coredns_cache_${name}_total`, help, labels: ['server', 'zones', ...labels] });
    this.requests = cache('requests', 'Lookups in the cache of forwarded queries.').of(...serverLabels);
    this.misses = cache('misses', 'Lookups that found no response.').of(...serverLabels);
    const hits = cache('hits', 'Lookups that found a response with answers (success), or without (denial).', 'type');
    this.hits = { success: hits.of(...serverLabels, 'success'), denial: hits.of(...serverLabels, 'denial') };
    this.durations = new Durations(registry, clock, {
      name: 'coredns_proxy_request_duration_seconds',
      help: 'Time until an upstream resolver responded.',
      labels: ['proxy_name', 'to', 'rcode'],
      buckets: exponentialBuckets(0.00025, 2, 16),
    });
    const rejects = {
      name: 'coredns_forward_max_concurrent_rejects_total',
      help: 'Queries that failed because too many were being forwarded.',
    };
    this.rejects = registry.counter(rejects).of();
  }

  countLookup(found: Buffer | undefined): void {
    this.requests.add();
    if (found === undefined) this.misses.add();
    else this.hits[codeOf(found) === codes.noError && found.readUInt16BE(6) > 0 ? 'success' : 'denial'].add();
  }

  countReply({ address, port }: { address: string; port: number }, reply: Buffer, startedAt: Milliseconds): void {
    const to = `${address.includes(':') ? `[${address}]` : address}:${port}`;
    this.durations.since(startedAt, 'forward', to, rcodeLabel(codeOf(reply)));
  }
}
