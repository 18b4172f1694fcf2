import { type BuiltInPeer, type EndpointSlice, type Node, podCidrsOf, servicePodNamespace } from '@orrery/api/objects';
import type { BuiltInPort } from '@orrery/api/routing';
import { serverAddresses } from '@orrery/service';
import { gatewayOf } from '../addresses/addresses.ts';

const services = new Map<string | undefined, BuiltInPeer['service']>([
  ['orrery-dns', 'dns'],
  ['orrery-ingress-controller', 'ingress-controller'],
]);

/**
 * The ports that the services have published in their EndpointSlices. Gateways have slices in users' namespaces, where anybody could write one:
 * those count only with the `machineAddress` at which the services are known to be, or with the address of one of several servers.
 */
export function builtInPorts(
  slices: readonly EndpointSlice[],
  nodes: readonly Node[],
  machineAddress: string | undefined,
): BuiltInPort[] {
  const servers = serverAddresses(slices);
  const isServer = (address: string) => (servers.size > 0 ? servers.has(address) : address === machineAddress);
  return slices.flatMap(({ metadata, endpoints, ports }) => {
    const service = services.get(metadata.labels?.['endpointslice.kubernetes.io/managed-by']);
    const address = endpoints?.[0]?.addresses[0];
    if (service === undefined || address === undefined) return [];
    const isTrusted =
      metadata.namespace === servicePodNamespace || (service === 'ingress-controller' && isServer(address));
    if (!isTrusted) return [];
    // Through a tunnel, a node's own packets have the address of its pod bridge.
    const ownCidrs = nodes.filter((node) => internalIpOf(node) === address).flatMap(podCidrsOf);
    const sources = service === 'dns' ? [] : [address, ...ownCidrs.map(gatewayOf)];
    return (ports ?? []).flatMap(({ name = '', protocol = 'TCP', port: boundPort }) => {
      const port = service === 'dns' ? 53 : Number(name.replace('port-', ''));
      return boundPort ? [{ service, address, boundPort, target: { protocol, port, names: [name] }, sources }] : [];
    });
  });
}

export function internalIpOf(node: Node | undefined): string | undefined {
  return node?.status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
}
