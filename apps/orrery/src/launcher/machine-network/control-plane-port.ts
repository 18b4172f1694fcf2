import { ensureJumps, IptablesPacketFilter } from '@orrery/packet-filter';
import { inNetwork, type Processes } from '@orrery/runtime';
import type { ClusterNetwork } from '@orrery/service';

/** Where each control-plane node of kind serves the API. */
export const kindApiPort = 6443;

const [forwarding, masquerading] = ['ORRERY-API', 'ORRERY-API-SOURCE'];

/** By the names that kind gives them. */
export function controlPlaneNodes(nodes: readonly string[]): string[] {
  return nodes.filter((node) => /-control-plane\d*$/.test(node));
}

/** Has the control-plane nodes that are hosts of their own pass `kindApiPort` on to `port` of the machine, where the API server runs. May be repeated. */
export async function forwardApiPort(
  processes: Processes,
  { hosts = {}, gatewayIp }: ClusterNetwork,
  port: number,
): Promise<void> {
  for (const [node, { address, namespaces }] of Object.entries(hosts)) {
    if (controlPlaneNodes([node]).length === 0) continue;
    const filter = new IptablesPacketFilter(processes, inNetwork(namespaces.network), 'IPv4');
    // Without the second rule, the machine would respond to other nodes directly, under its own address.
    await filter.restore(`*nat
:${forwarding} - [0:0]
:${masquerading} - [0:0]
-A ${forwarding} -d ${address} -p tcp --dport ${kindApiPort} -j DNAT --to-destination ${gatewayIp}:${port}
-A ${masquerading} -d ${gatewayIp} -p tcp -m conntrack --ctorigdst ${address} --ctorigdstport ${kindApiPort} -j MASQUERADE
COMMIT
`);
    const jump = (chain: string, target: string) => ({ table: 'nat' as const, chain, rule: ['-j', target] });
    await ensureJumps(filter, [
      jump('PREROUTING', forwarding),
      jump('OUTPUT', forwarding),
      jump('POSTROUTING', masquerading),
    ]);
  }
}
