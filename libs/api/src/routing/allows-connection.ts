import type { Pod } from '../objects.ts';
import { covers, rangesOf } from './address-ranges.ts';
import { type BuiltInPort, type PolicyObjects, planIsolation } from './plan-isolation.ts';

type Policies = Pick<PolicyObjects, 'policies' | 'namespaces'>;

/** Whether the rules that the two pods' nodes would get let a connection pass. */
export function allowsConnection(known: Policies, client: Pod, server: Pod, port: number, protocol: string): boolean {
  // A pod always reaches itself, and a node its pods.
  if (client.metadata.uid === server.metadata.uid) return true;
  if (client.spec.nodeName === server.spec.nodeName && (client.spec.hostNetwork || server.spec.hostNetwork))
    return true;
  const ends = [
    ['Egress', client, server],
    ['Ingress', server, client],
  ] as const;
  return ends.every(([direction, own, peer]) =>
    planIsolation({ ...known, pods: [client, server] }, own.spec.nodeName ?? '', [])
      .filter((one) => one.direction === direction && includes(one.addresses, own))
      .every(({ allowed }) =>
        allowed.some(
          ({ peers, ports }) =>
            includes(peers, peer) &&
            (!ports || (ports.protocol === protocol && ports.first <= port && port <= ports.last)),
        ),
      ),
  );
}

/** Whether the pod's queries reach cluster DNS at `address`. */
export function allowsDns(known: Policies, client: Pod, address: string): boolean {
  const target = { protocol: 'UDP', port: 53, names: ['dns'] };
  const dns: BuiltInPort = { service: 'dns', address, boundPort: 53, target, sources: [] };
  const isolations = planIsolation({ ...known, pods: [client], builtIn: [dns] }, client.spec.nodeName ?? '', []);
  return isolations.every(({ refused }) => refused.length === 0);
}

function includes(ranges: Parameters<typeof covers>[0], { status }: Pod): boolean {
  return rangesOf(status.podIP ?? '').some((address) => covers(ranges, address));
}
