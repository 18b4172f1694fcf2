import type { MetricsRegistry, Series, Value } from '@orrery/service';

/** Bytes of Raft messages between this member and each other one. */
export class PeerTraffic {
  readonly #sent: Series<Value>;
  readonly #received: Series<Value>;

  constructor(registry: MetricsRegistry) {
    this.#sent = registry.counter({
      name: 'etcd_network_peer_sent_bytes_total',
      help: 'Bytes of Raft messages to another member.',
      labels: ['To'],
    });
    this.#received = registry.counter({
      name: 'etcd_network_peer_received_bytes_total',
      help: 'Bytes of Raft messages from another member.',
      labels: ['From'],
    });
  }

  countSent(to: string, bytes: number): void {
    this.#sent.of(to).add(bytes);
  }

  countReceived(from: string, bytes: number): void {
    this.#received.of(from).add(bytes);
  }
}
