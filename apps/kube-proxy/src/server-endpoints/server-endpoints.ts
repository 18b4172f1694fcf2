import type { EndpointSlice } from '@orrery/api/objects';
import type { Host } from '@orrery/runtime';
import { isServerSlice, type PortState, serverAddresses } from '@orrery/service';
import { PortProber, type Probe, type Target } from './port-prober.ts';

/** Knows which instances of the built-in services this node reaches, in a cluster of several servers. In other clusters it probes nothing. */
export class ServerEndpoints {
  private readonly prober: PortProber;
  private readonly listeners: (() => void)[] = [];
  private targets: readonly Target[] = [];
  private slices: readonly EndpointSlice[] = [];
  /** The servers whose connections `takeLost` has returned. */
  private lost = new Set<string>();

  constructor(host: Pick<Host, 'timers' | 'real' | 'logger'>, probe: Probe) {
    this.prober = new PortProber(host, probe, (target, state, before = 'open') => {
      if (state !== before) host.logger.info("a server's endpoint has changed its state", { ...target, state });
      for (const listener of this.listeners) listener();
    });
  }

  /** Called when a probe has another result. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** `slices`: all for which `isServerSlice` holds, of Services with a cluster IP. */
  update(slices: readonly EndpointSlice[]): void {
    const servers = serverAddresses(slices);
    // Gateways come last, so that no number of them displaces DNS and the API.
    this.slices = slices.toSorted((a, b) => serverAddresses([b]).size - serverAddresses([a]).size);
    this.targets = this.slices.flatMap(targetsOf).filter(({ address }) => servers.has(address));
    this.prober.watch(this.targets);
  }

  get addresses(): ReadonlySet<string> {
    return new Set(this.targets.map(({ address }) => address));
  }

  /** Whether at least half of the servers are known to be reachable. True in a cluster of one server. */
  get reachesQuorum(): boolean {
    const { addresses } = this;
    const reached = [...addresses].filter((address) =>
      this.statesOf(address).some((state) => state !== undefined && state !== 'unreachable'),
    );
    return reached.length * 2 >= addresses.size;
  }

  /** One Service's slices without the endpoints that are down or stalled. Where all live ones are stalled, they are overloaded, and stay. Where all are down, the probes may be at fault. */
  withoutDead(slices: readonly EndpointSlice[]): readonly EndpointSlice[] {
    if (!slices.some(isServerSlice)) return slices;
    return this.inState(slices, 'open') ?? this.inState(slices, 'stalled') ?? slices;
  }

  /** The TCP ports of the servers that have become unreachable since the last call, unless this node is the one that is cut off. */
  takeLost(): Target[] {
    const before = this.lost;
    const silent = [...this.addresses].filter((address) =>
      this.statesOf(address).every((state) => state === 'unreachable'),
    );
    this.lost = new Set(this.reachesQuorum ? silent : []);
    return [...this.lost]
      .filter((address) => !before.has(address))
      .flatMap((address) =>
        this.slices
          .filter(({ endpoints }) => endpoints?.some(({ addresses }) => addresses[0] === address))
          .flatMap(tcpPortsOf)
          .map((port) => ({ address, port })),
      );
  }

  stop(): void {
    this.prober.stop();
  }

  /** `undefined` where no endpoint is. */
  private inState(slices: readonly EndpointSlice[], wanted: PortState): EndpointSlice[] | undefined {
    const chosen = slices.map((slice) => {
      const states = isServerSlice(slice) ? targetsOf(slice).map((target) => this.prober.stateOf(target)) : [];
      return {
        ...slice,
        endpoints: (slice.endpoints ?? []).filter((_, index) => (states[index] ?? 'open') === wanted),
      };
    });
    return chosen.some(({ endpoints }) => endpoints.length > 0) ? chosen : undefined;
  }

  private statesOf(address: string): (PortState | undefined)[] {
    return this.targets.filter((target) => target.address === address).map((target) => this.prober.stateOf(target));
  }
}

/** One for each endpoint: one process has all ports of a slice. */
function targetsOf(slice: EndpointSlice): Target[] {
  const [port] = tcpPortsOf(slice);
  return port ? (slice.endpoints ?? []).map(({ addresses: [address = ''] }) => ({ address, port })) : [];
}

function tcpPortsOf({ ports }: EndpointSlice): number[] {
  return (ports ?? []).flatMap(({ protocol = 'TCP', port }) => (protocol === 'TCP' && port ? [port] : []));
}
