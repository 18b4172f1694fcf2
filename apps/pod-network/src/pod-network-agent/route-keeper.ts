import type { IpFamily } from '@orrery/packet-filter';
import type { Logger } from '@orrery/runtime';
import { type NodeNetwork, NodeNetworkError, type TunnelEnd } from '../node-network/node-network.ts';
import type { RoutePlan } from './plan-routes.ts';

/** Keeps a node's routes to the pods of other nodes, and changes only those that differ. */
export class RouteKeeper {
  /** Pod CIDR → next hop; empty for a tunnel. */
  private routes = new Map<string, string>();
  /** What the tunnel was last told. */
  private tunnel = '';
  private isDoubted = true;

  constructor(
    private readonly network: NodeNetwork,
    private readonly families: readonly IpFamily[],
    private readonly logger: Logger,
  ) {}

  /** Has the next `write` put back what is missing: a link that goes down loses its routes. */
  doubt(): void {
    if (this.routes.size > 0) this.isDoubted = true;
  }

  async write({ direct, tunneled }: RoutePlan, own: TunnelEnd, mtu: number): Promise<void> {
    if (this.isDoubted) await this.look();
    const wanted = new Map([
      ...direct,
      ...tunneled.flatMap(({ podCidrs }) => podCidrs.map((cidr) => [cidr, ''] as const)),
    ]);
    for (const [cidr, via] of direct) {
      if (this.routes.get(cidr) !== via && !(await this.tryRoute(cidr, via))) wanted.delete(cidr);
    }
    const tunnel = JSON.stringify([own, mtu, tunneled]);
    if (tunneled.length > 0 && tunnel !== this.tunnel) await this.network.ensureTunnel?.(own, mtu, tunneled);
    this.tunnel = tunnel;
    for (const cidr of this.routes.keys()) if (!wanted.has(cidr)) await this.network.removeRoute(cidr);
    this.routes = wanted;
  }

  private async look(): Promise<void> {
    const found = await Promise.all(this.families.map((family) => this.network.routes?.(family) ?? this.routes));
    this.routes = new Map(found.flatMap((routes) => [...routes]));
    this.tunnel = '';
    this.isDoubted = false;
  }

  /** A node that cannot be reached must not cut off the others. The next `write` tries again. */
  private async tryRoute(cidr: string, via: string): Promise<boolean> {
    try {
      await this.network.ensureRoute(cidr, via);
      return true;
    } catch (error) {
      if (!(error instanceof NodeNetworkError)) throw error;
      this.logger.warn('pods of another node cannot be reached', { cidr, via, error });
      return false;
    }
  }
}
