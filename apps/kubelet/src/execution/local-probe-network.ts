import type { LocalPodAccess } from '@orrery/service';
import type { ProbeNetwork, TcpProbe } from '../probes/probe-network.ts';

/** Real connections for containers that run a local binary, and `simulated` for all others. No probe reaches another address of the host. */
export function withLocalProbes(simulated: ProbeNetwork, localPods: LocalPodAccess): ProbeNetwork {
  const route = <T>({ target, host }: TcpProbe, send: (network: ProbeNetwork) => Promise<T>): Promise<T> => {
    const local = localPods.processOf(target.containerId);
    if (local === undefined) return send(simulated);
    const isOwn =
      target.hostNetworkIp !== undefined && [target.hostNetworkIp, 'localhost', '127.0.0.1', '::1'].includes(host);
    return import('../probes/host-probe-network.driver.ts').then(({ HostProbeNetwork, probeDialer }) =>
      send(
        new HostProbeNetwork(
          probeDialer((port, signal) => (isOwn ? local.connect(port, signal) : localPods.connect(host, port, signal))),
        ),
      ),
    );
  };
  return {
    http: (probe) => route(probe, (network) => network.http(probe)),
    tcp: (probe) => route(probe, (network) => network.tcp(probe)),
    grpc: (probe) => route(probe, (network) => network.grpc?.(probe) ?? network.tcp(probe)),
  };
}
