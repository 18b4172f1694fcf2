import type { RoutedPort } from '@orrery/api/routing';
import { Claims } from '../data-plane/claims.ts';
import type { DataPlane } from '../data-plane/data-plane.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { Relay } from './relay.driver.ts';
import type { RelayOrder } from './relay-order.ts';
import { relayOrders, throughRelay } from './relayed-ports.ts';

/** The mode `userspace`: `rules` lead each service to a port of the relay process, which picks the endpoint and copies the bytes. */
export class UserspacePlane implements DataPlane {
  private readonly orders = new Claims<RelayOrder>(({ id }) => id);
  private readonly opened = new Map<string, number>();
  private readonly services = new Map<string, readonly RoutedPort[]>();
  private readonly changed = new Set<string>();
  private nodeIp = '';
  private relay: Relay | undefined;

  constructor(
    private readonly programs: NodePrograms,
    private readonly rules: DataPlane,
    private readonly onLoss: () => void,
  ) {}

  set(service: string, ports: readonly RoutedPort[], nodeIp: string | undefined): void {
    this.nodeIp = nodeIp ?? '';
    this.orders.set(service, nodeIp ? ports.flatMap((port) => relayOrders(port, nodeIp)) : []);
    if (ports.length > 0) this.services.set(service, ports);
    else this.services.delete(service);
    this.changed.add(service);
  }

  async commit(): Promise<void> {
    const changes = this.orders.takeChanges(this.relay ? undefined : []);
    const orders = changes.flatMap(({ before, after }) => after ?? (before ? { ...before, targets: [] } : []));
    for (const [id, port] of await (this.relay?.order(orders) ?? this.startRelay(orders))) {
      if (port === 0) this.opened.delete(id);
      else this.opened.set(id, port);
    }
    for (const service of this.changed) {
      const ports = this.services.get(service) ?? [];
      this.rules.set(
        service,
        ports.map((port) => throughRelay(port, this.nodeIp, this.opened)),
        this.nodeIp,
      );
    }
    this.changed.clear();
    await this.rules.commit();
  }

  doubt(): void {
    this.rules.doubt();
  }

  suspect(): void {
    this.rules.suspect?.();
  }

  async stop(): Promise<void> {
    await this.relay?.stop();
  }

  /** A relay that fails at its first orders is no loss but a failed commit, which is repeated after a pause. */
  private async startRelay(orders: readonly RelayOrder[]): Promise<Map<string, number>> {
    this.opened.clear();
    for (const service of this.services.keys()) this.changed.add(service);
    if (orders.length === 0) return new Map();
    const relay = await Relay.start(this.programs);
    const ports = await relay.order(orders);
    this.relay = relay;
    void relay.child.exited.then(() => {
      this.relay = undefined;
      relay.child.stdin.destroy();
      this.onLoss();
    });
    return ports;
  }
}
