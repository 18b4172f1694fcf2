import type { ServiceContext } from '@orrery/service';
import type { SimulatedDriverConfig } from '../container-runtime.config.ts';
import type { NetworkParts } from '../simulated/pod-network-view.ts';
import { SimulatedNetwork } from '../simulated/simulated-network.ts';
import { PodsOnBus } from './pods-on-bus.ts';
import { simulatedRuntimeUser } from './routing-rights.ts';
import { RoutingWatch } from './routing-watch.ts';
import { SimulatedRouting } from './simulated-routing.ts';
import { watchRouting } from './watch-routing.ts';

/** Connects the pods of a simulated node to the rest of the cluster. */
export class NodeNetwork implements NetworkParts {
  readonly network: SimulatedNetwork;
  readonly routing: SimulatedRouting | undefined;
  readonly remotePods: PodsOnBus | undefined;
  private readonly ownWatch: RoutingWatch | undefined;

  constructor({ network, clusterDomain, routingWatch }: SimulatedDriverConfig, node: string, context: ServiceContext) {
    this.network = network ?? new SimulatedNetwork();
    if (clusterDomain === undefined) return;
    const watch =
      routingWatch ??
      new RoutingWatch((startup) => watchRouting(context, simulatedRuntimeUser, clusterDomain, startup));
    this.ownWatch = routingWatch ? undefined : watch;
    this.routing = new SimulatedRouting(watch);
    this.remotePods = new PodsOnBus(context, node, this.network, this.routing);
  }

  async start(): Promise<void> {
    await this.remotePods?.start();
  }

  async stop(): Promise<void> {
    await this.remotePods?.stop();
    await this.ownWatch?.stop();
  }
}
