import { isUnanswered } from '@orrery/bus';
import { encodeMessage, storagev1 } from '@orrery/proto';
import type { Milliseconds, Timer } from '@orrery/runtime';
import { Durations, exponentialBuckets, type MetricsRegistry, type ServiceContext } from '@orrery/service';

const INTERVAL_MS: Milliseconds = 10_000;
/** The receiver replies from memory, without Raft. */
const PROBE = encodeMessage(
  storagev1.Request,
  storagev1.Request.fromPartial({ operation: { $case: 'status', value: {} } }),
);

/** Measures the round trip to each other member, as etcd's prober does. Raft's heartbeats carry nothing that would match a response to one of them. */
export class PeerProber {
  readonly #roundTrips: Durations;
  readonly #stopping = new AbortController();
  #timer: Timer | undefined;

  constructor(
    private readonly member: { readonly peers: readonly string[] },
    private readonly context: ServiceContext,
    registry: MetricsRegistry,
  ) {
    this.#roundTrips = new Durations(registry, context.host.clock, {
      name: 'etcd_network_peer_round_trip_time_seconds',
      help: 'Time until another member replied to a probe on the bus.',
      labels: ['To'],
      buckets: exponentialBuckets(0.0001, 2, 16),
    });
  }

  onApplicationBootstrap(): void {
    if (this.#stopping.signal.aborted) return;
    this.#timer = this.context.host.timers.every(INTERVAL_MS, () => {
      for (const peer of this.member.peers) void this.#probe(peer);
    });
  }

  beforeApplicationShutdown(): void {
    this.#timer?.cancel();
    this.#stopping.abort();
  }

  /** A probe without a reply is no round trip; the bus's metrics count it. */
  async #probe(peer: string): Promise<void> {
    const { bus, subjects, host } = this.context;
    const { signal } = this.#stopping;
    const startedAt = host.clock.monotonic();
    try {
      await bus.request(subjects.kvMember(peer), PROBE, { signal });
      this.#roundTrips.since(startedAt, peer);
    } catch (error) {
      if (!signal.aborted && !isUnanswered(error)) host.logger.debug('a member was not probed', { peer, error });
    }
  }
}
