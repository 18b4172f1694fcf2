import { NoResponderError, NotPermittedError, type Subscription } from '@orrery/bus';
import { networkv1 } from '@orrery/proto';
import type { ServiceContext } from '@orrery/service';
import type { ClusterRouting, PodReference, RemotePods, Sighting } from '../simulated/cluster-routing.ts';
import type { SimulatedNetwork } from '../simulated/simulated-network.ts';

/** A restart of the broker loses a request, and the peer may reconnect later than this runtime. */
const attemptsMax = 3;
const timeoutMs = 2_000;
const backoffMs = 500;

/** Responds to other runtimes for the pods of a simulated node, and asks them for theirs. See ADR 0097. */
export class PodsOnBus implements RemotePods {
  private subscription: Promise<Subscription | undefined> | undefined;
  private stopRetrying: (() => void) | undefined;

  constructor(
    private readonly context: Pick<ServiceContext, 'bus' | 'subjects' | 'host'>,
    private readonly node: string,
    private readonly network: SimulatedNetwork,
    private readonly routing: Pick<ClusterRouting, 'isSimulatedNode'>,
  ) {}

  async start(): Promise<void> {
    const { bus, subjects, host } = this.context;
    this.subscription = bus
      .serve(subjects.simulatedPods(this.node), ({ data }) => this.respond(data))
      .catch((error: unknown) => {
        if (!(error instanceof NotPermittedError)) throw error;
        // In a rolling upgrade, the broker may get its new permissions after this runtime has started.
        host.logger.warn('other nodes cannot reach the pods of this node until the broker permits it', { error });
        this.stopRetrying = bus.onReconnect(() => this.retry());
        return undefined;
      });
    await this.subscription;
  }

  async stop(): Promise<void> {
    const subscription = await this.subscription?.catch(() => undefined);
    this.stopRetrying?.();
    await subscription?.stop();
  }

  async find(ip: string, { uid, node }: PodReference): Promise<Sighting> {
    const { bus, subjects, host } = this.context;
    const request = networkv1.PodRequest.encode({ ip, uid }).finish();
    for (let attempt = 1; ; attempt++) {
      try {
        const response = await bus.request(subjects.simulatedPods(node), request, { timeoutMs });
        return sightingOf(networkv1.PodResponse.decode(response));
      } catch (error) {
        if (error instanceof NotPermittedError) return { is: 'unknown' };
        const isUnserved = error instanceof NoResponderError;
        if (isUnserved && attempt === 1 && !(await this.routing.isSimulatedNode(node))) return { is: 'foreign' };
        if (attempt === attemptsMax) return { is: isUnserved ? 'exited' : 'unreachable' };
        if (isUnserved) await host.timers.sleep(backoffMs);
      }
    }
  }

  private respond(data: Uint8Array): Uint8Array {
    const request = networkv1.PodRequest.decode(data);
    const found = this.network.sandboxOf(request.ip, request.uid);
    const pod = found && {
      ip: found.ip,
      hostname: found.pod.hostname,
      acceptsConnections: found.pod.answers(),
      http: [...(found.pod.httpRules ?? [])],
    };
    return networkv1.PodResponse.encode({ pod }).finish();
  }

  private retry(): void {
    this.stopRetrying?.();
    this.start().catch((error: unknown) => this.context.host.logger.warn('pods not served on the bus', { error }));
  }
}

function sightingOf({ pod }: networkv1.PodResponse): Sighting {
  if (pod === undefined) return { is: 'absent' };
  const { ip, hostname, acceptsConnections, http } = pod;
  return { is: 'sandbox', ip, pod: { hostname, answers: () => acceptsConnections, httpRules: http } };
}
