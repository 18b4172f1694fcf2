import type { Endpoint, RoutedPort } from '@orrery/api/routing';
import type { RelayOrder } from './relay-order.ts';

type Policy = 'cluster' | 'local';

const idOf = ({ name, protocol }: RoutedPort, policy: Policy, nodeIp: string) =>
  `${name} ${protocol} ${policy} ${nodeIp}`;

/** A relay port for each traffic policy that has endpoints. Node has no SCTP sockets: such ports are left to the kernel. */
export function relayOrders(port: RoutedPort, nodeIp: string): RelayOrder[] {
  const { protocol, affinitySeconds } = port;
  if (protocol === 'sctp') return [];
  const policies: Policy[] = port.internalLocal || port.externalLocal ? ['cluster', 'local'] : ['cluster'];
  return policies
    .filter((policy) => port[policy].length > 0)
    .map((policy) => ({
      id: idOf(port, policy, nodeIp),
      protocol,
      bindAddress: nodeIp,
      affinitySeconds,
      targets: port[policy].map(({ ip, port }) => ({ ip, port })),
    }));
}

/** The port as the kernel's rules see it: its one endpoint is the relay. `opened`: the relay's ports by the ids of their orders. */
export function throughRelay(port: RoutedPort, nodeIp: string, opened: ReadonlyMap<string, number>): RoutedPort {
  if (port.protocol === 'sctp') return port;
  const relay = (policy: Policy): Endpoint[] => {
    const number = opened.get(idOf(port, policy, nodeIp));
    return number ? [{ ip: nodeIp, port: number, ready: true, serving: true, terminating: false, local: true }] : [];
  };
  const [cluster, local] = [relay('cluster'), relay('local')];
  return { ...port, affinitySeconds: 0, cluster, local, all: [...cluster, ...local] };
}
