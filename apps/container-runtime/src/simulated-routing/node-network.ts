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
  private readonly watch: RoutingWatch;
  private removeSource: (() => Promise<void>) | undefined;

  constructor(
    private readonly config: SimulatedDriverConfig,
    node: string,
    private readonly context: ServiceContext,
  ) {
    this.network = config.network ?? new SimulatedNetwork();
    this.watch = config.routingWatch ?? new RoutingWatch();
    this.routing = config.clusterDomain === undefined ? undefined : new SimulatedRouting(this.watch);
    this.remotePods = this.routing && new PodsOnBus(context, node, this.network, this.routing);
  }

  async start(): Promise<void> {
    const { clusterDomain } = this.config;
    if (clusterDomain === undefined) return;
    this.removeSource = this.watch.add((startup) =>
      watchRouting(this.context, simulatedRuntimeUser, clusterDomain, startup),
    );
    // A runtime that is killed in a shared process does not stop, and the others must not keep its informers.
    this.context.host.death?.addEventListener('abort', () => void this.removeSource?.(), { once: true });
    await this.remotePods?.start();
  }

  async stop(): Promise<void> {
    await this.remotePods?.stop();
    await this.removeSource?.();
  }
}
